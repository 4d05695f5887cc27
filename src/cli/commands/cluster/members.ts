import type { Command } from 'commander'
import { formatRoundTrip, groupByRegion } from '../../../base/regions.ts'
import type { ApiResponse } from '../../../schemas/responses.ts'
import { buildApiPath } from '../../connection/api-client.ts'
import { addConnectionOptions, type Start } from '../../connection/session.ts'
import { formatAgo, formatClockOffset } from '../../output/format-ago.ts'
import { formatTable } from '../../output/table.ts'

type MeshResponse = ApiResponse<'mesh'>

/** `members` and `forget`. */
export function addMemberCommands(program: Command, start: Start): void {
  addConnectionOptions(program.command('members').description('list the nodes in the cluster')).action(
    start(async ({ api, print }) => {
      const mesh = (await api.request({ method: 'GET', path: '/mesh' })) as MeshResponse
      await print(mesh, () => `${formatMembers(mesh)}${(mesh.hints ?? []).map((hint) => `\n${hint}\n`).join('')}`)
    }),
  )

  const forget = program
    .command('forget')
    .description('remove a dead node from the member list (it rejoins if you start it again)')
    .argument('<node>', 'ID, name or address from flags-mesh members')
  addConnectionOptions(forget).action(
    start(async ({ api, print }, node: string) => {
      const { members } = (await api.request({ method: 'GET', path: '/mesh' })) as MeshResponse
      const named = members.filter(({ id, name, address }) => [id, name, address].includes(node))
      // A node that restarted has a new id and its old name.
      const dead = named.filter(({ state }) => state === 'dead')
      const ids = (dead.length > 0 ? dead : named).map(({ id }) => id)
      for (const id of ids.length > 0 ? ids : [node])
        await api.request({ method: 'DELETE', path: buildApiPath('mesh', 'members', id) })
      await print({ forgotten: node }, () => `Removed ${node} from the cluster.\n`)
    }),
  )
}

/** Lists this node first. With several regions, the others are grouped by region, nearest first. */
function formatMembers({ self, members, ruleset: { root } }: MeshResponse): string {
  const own = members.find(({ id }) => id === self.id)
  const regions = groupByRegion(
    members.filter((member) => member !== own),
    own?.region,
  )
  const hasRegions = regions.some(({ isOwn }) => !isOwn)
  const toRegionCells = (text: string | null | undefined) => (hasRegions ? [text ?? ''] : [])
  const heading = ['NODE', 'NAME', 'ADDRESS', 'URL', 'STATE', 'RULESET', 'LAST SEEN', 'CLOCK', 'ROUND TRIP']
  // Scripts can read the version from the end of a line.
  return formatTable([
    [...heading, ...toRegionCells('REGION'), 'VERSION'],
    [
      self.id,
      self.name ?? '',
      self.address,
      self.url,
      'self',
      root,
      '',
      '',
      '',
      ...toRegionCells(own?.region),
      own?.version ?? '',
    ],
    ...regions
      .flatMap((region) => region.members)
      .map((member) => [...buildRow(member, root), ...toRegionCells(member.region), member.version ?? '']),
  ])
}

function buildRow(member: MeshResponse['members'][number], ownRoot: string): readonly string[] {
  const { id, name = '', address, url, state = '', root = '', lastSeenMs, clockOffsetMs, roundTripMs } = member
  return [
    id,
    name,
    address,
    url,
    state,
    root === ownRoot ? 'the same' : root || 'not yet known',
    lastSeenMs == null ? 'never' : formatAgo(lastSeenMs),
    clockOffsetMs == null ? '' : formatClockOffset(clockOffsetMs),
    roundTripMs == null ? '' : formatRoundTrip(roundTripMs),
  ]
}
