import type { Command } from 'commander'
import { parseList } from '../../base/text/list-text.ts'
import { printable } from '../../base/text/printable.ts'
import { CommandError } from '../../cli/command-error.ts'
import { buildApiPath } from '../../cli/connection/api-client.ts'
import { describeSearch } from '../../cli/connection/describe-search.ts'
import { DryRunOption } from '../../cli/connection/dry-run.ts'
import { readAvailable } from '../../cli/connection/read-optional.ts'
import { addConnectionOptions, reasonOption, type Session, type Start } from '../../cli/connection/session.ts'
import { requireConfirmation } from '../../cli/input/confirm.ts'
import { formatTable } from '../../cli/output/table.ts'
import type { FlagDefinition, SegmentDefinition } from '../../evaluation/model/model.ts'
import type { OpenProposal } from './model/find-user.ts'
import { canMeanUser, findUserInProposal, type Place, type User, withoutUser } from './model/find-user.ts'
import type { Removal } from './schemas.ts'

interface UserOptions {
  readonly remove?: boolean
  readonly attribute?: readonly string[]
  readonly yes?: boolean
  readonly reason: string
}

/** `user`. */
export function addUserCommand(program: Command, start: Start): void {
  const command = program
    .command('user')
    .description(
      'find a user in all flags and segments, and remove them, for example after a request to delete their data',
    )
    .argument('<id>', 'ID, email address or any other value that identifies the user')
    .option('--remove', 'remove the user')
    .option(
      '--attribute <names...>',
      'attributes that identify users, in addition to the usual ones such as userId and email',
    )
    .option('--yes', 'skip the confirmation')
    .addOption(new DryRunOption())
    .addOption(reasonOption().default('Remove a user'))
  addConnectionOptions(command, 'namespaces').action(
    start(async (session, id: string, { remove, attribute, yes, reason }: UserOptions) => {
      const { api, namespace, print, terminal } = session
      const user = { id, attributes: attribute?.flatMap(parseList) }
      const places = await findMentions(session, user)
      const removable = places.filter(({ isRemovable }) => isRemovable)
      if (!remove || removable.length === 0) {
        const isLeft = remove && places.length > 0
        const searched = places.length === 0 ? await describeSearch(session, { covers: 'namespaces' }) : ''
        await print({ places }, () =>
          isLeft ? `Nothing was removed. ${byHand(id, places)}` : formatMentions(id, places) + searched,
        )
        return checkRemoved(user, remove ? places : [])
      }
      terminal.err(formatMentions(id, removable))
      await requireConfirmation(`Remove ${id} from these places?`, terminal, yes)
      const request = { path: '/users/remove', query: { namespace, reason }, body: JSON.stringify(user) }
      const { removed, left } = (await api.request({ method: 'POST', ...request })) as Removal
      const rest = left.length === 0 ? '' : `\n${byHand(id, left)}`
      await print({ removed, left }, () => `Removed ${id} from ${removed.length} places.${rest}\n`)
      checkRemoved(user, left)
    }),
  )
}

/** Throws CommandError if the user can still be named, so that a job for deletion requests fails. */
function checkRemoved(user: User, left: readonly Place[]): void {
  if (left.some((place) => canMeanUser(place, user)))
    throw new CommandError(`${printable(user.id)} is not completely removed.`)
}

/** Searches the export and the proposals, so that a read-only key is enough. */
async function findMentions({ api, namespace }: Session, user: User): Promise<readonly Place[]> {
  const { flags, segments } = (await api.request({ method: 'GET', path: '/export', query: { namespace } })) as {
    readonly flags: readonly FlagDefinition[]
    readonly segments: readonly SegmentDefinition[]
  }
  const places: Place[] = []
  for (const resource of flags) withoutUser(user, { kind: 'flag', resource }, places)
  for (const resource of segments) withoutUser(user, { kind: 'segment', resource }, places)
  const open = await readAvailable<{ readonly proposals: readonly OpenProposal[] }>(api, '/proposals', { namespace })
  for (const { id } of open?.proposals ?? []) {
    const proposal = await readAvailable<OpenProposal>(api, buildApiPath('proposals', id), {})
    if (proposal) places.push(...findUserInProposal(user, proposal))
  }
  return places
}

function byHand(id: string, places: readonly Place[]): string {
  const hasAttribute = places.some(({ attribute }) => attribute !== undefined)
  const advice = hasAttribute ? 'If one of these attributes names users, add it with --attribute.\n' : ''
  const withdraw = places.some(({ kind }) => kind === 'proposal') ? ', and withdraw the proposals' : ''
  const access = places.some(({ isReadOnly }) => isReadOnly)
    ? 'Where you only have read access, ask someone who can write to run this command.\n'
    : ''
  return `Change these places by hand${withdraw}:\n${formatMentions(id, places)}${advice}${access}`
}

function formatMentions(id: string, places: readonly Place[]): string {
  if (places.length === 0) return `No flag or segment names ${id}.\n`
  return formatTable([
    ['KIND', 'NAMESPACE', 'KEY', 'PLACE', 'ATTRIBUTE'],
    ...places.map(({ kind, namespace, key, path, attribute = '' }) => [kind, namespace, key, path, attribute]),
  ])
}
