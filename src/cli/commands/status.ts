import type { Command } from 'commander'
import { changeVerb } from '../../authoring/description/entry-text.ts'
import { pluralize } from '../../authoring/description/words.ts'
import { clusterNow } from '../../base/cluster-clock.ts'
import { allNamespaces } from '../../base/register-keys.ts'
import { abbreviateList } from '../../base/text/list-text.ts'
import { describeStop } from '../../evaluation/model/stop.ts'
import type { CompanyStatus } from '../../schemas/overview.ts'
import type { ApiResponse } from '../../schemas/responses.ts'
import { addConnectionOptions, type Start } from '../connection/session.ts'
import { entryDetails } from '../output/entry-details.ts'
import { formatAgo, formatUtcTime } from '../output/format-ago.ts'
import { formatTable } from '../output/table.ts'

/** Rows of a section. `--json` has all. */
const rowsMax = 15
const changesMax = 10

type Rows = readonly (readonly string[])[]

/** `status`. */
export function addStatusCommand(program: Command, start: Start): void {
  const status = program
    .command('status')
    .description(
      'show stopped flags, running releases, proposals, recent changes and node health across all namespaces',
    )
    .option('-n, --namespace <name>', 'only this namespace')
  addConnectionOptions(status).action(
    start(async ({ api, print }, { namespace }: { readonly namespace?: string }) => {
      const read = <Body>(path: string, query = {}) => api.request({ method: 'GET', path, query }) as Promise<Body>
      const [company, { proposals }, { entries }, mesh] = await Promise.all([
        read<CompanyStatus>('/status', { namespace }),
        read<{ readonly proposals: readonly ApiResponse<'proposal'>[] }>('/proposals', { namespace }),
        // An approved change has further entries for its proposal and the approvals.
        read<ApiResponse<'audit'>>('/audit', { namespace, limit: String(5 * changesMax) }),
        read<ApiResponse<'mesh'>>('/mesh'),
      ])
      const changes = entries.filter(({ kind }) => kind !== 'proposal').slice(0, changesMax)
      const sections = () => [
        section(
          'Stopped flags',
          company.stops.map((stop) => [formatQualifiedKey(stop), describeStop(stop, formatUtcTime(stop.at))]),
        ),
        section(
          'Running releases',
          company.releases.map((one) => [formatQualifiedKey(one), one.environment, one.now, one.next ?? '']),
        ),
        section('Pending proposals', proposals.map(proposalRow)),
        section('Recent changes', changes.map(changeRow)),
        section('Nodes', nodeRows(mesh)),
        `Namespaces: ${company.namespaces.join(', ') || 'none'}\n`,
      ]
      await print({ ...company, proposals, changes, mesh }, () => sections().join('\n'))
    }),
  )
}

function section(heading: string, rows: Rows): string {
  if (rows.length === 0) return `${heading}: none\n`
  const rest = rows.length > rowsMax ? `  and ${rows.length - rowsMax} more: see --json\n` : ''
  return `${heading}\n${formatTable(rows.slice(0, rowsMax).map((row) => ['', ...row]))}${rest}`
}

function formatQualifiedKey({
  namespace,
  key,
}: {
  readonly namespace?: string | undefined
  readonly key: string
}): string {
  return namespace && namespace !== allNamespaces ? `${namespace}/${key}` : key
}

function proposalRow({ id, changes, state, createdAt, author }: ApiResponse<'proposal'>): readonly string[] {
  return [
    abbreviateList(changes.map(formatQualifiedKey), 3),
    state,
    `${formatAgo(clusterNow() - Date.parse(createdAt))} by ${author.name}`,
    id,
  ]
}

function changeRow(entry: ApiResponse<'entry'>): readonly string[] {
  const what = `${changeVerb(entry)} ${entry.kind} ${formatQualifiedKey(entry)}`
  return [formatAgo(clusterNow() - Date.parse(entry.at)), entry.actor.name, what, entry.version, entryDetails(entry)]
}

function nodeRows({ self, members, ruleset, hints = [] }: ApiResponse<'mesh'>): Rows {
  const others = members.filter(({ id, state }) => id !== self.id && state !== 'left')
  const odd = others.filter(({ state, root }) => state !== 'alive' || root !== ruleset.root)
  return [
    `${others.length - odd.length + 1} of ${pluralize(others.length + 1, 'node')} alive with the same flags`,
    ...odd.map(
      ({ name, address, state }) =>
        `${name || address} ${state === 'alive' ? 'last reported other flags' : `is ${state}`}`,
    ),
    ...hints,
  ].map((line) => [line])
}
