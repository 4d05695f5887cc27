import type { Command } from 'commander'
import { clusterNow } from '../../../base/cluster-clock.ts'
import { quoteForShell } from '../../../base/text/quote-for-shell.ts'
import { CommandError } from '../../../cli/command-error.ts'
import { describeSearch } from '../../../cli/connection/describe-search.ts'
import { addConnectionOptions, formatScopeOptions, type Start } from '../../../cli/connection/session.ts'
import { formatLastEvaluation } from '../../../cli/output/format-ago.ts'
import { formatTable } from '../../../cli/output/table.ts'
import type { ListedFlag } from '../model/list-stale.ts'
import { listStale } from '../model/list-stale.ts'
import type { StaleFlag, StaleReport } from '../schemas.ts'
import { partialNotice } from './partial-notice.ts'
import { findInSource, type SourceReference } from './source-references.ts'

type FindSource = (key: string) => readonly SourceReference[]

interface StaleOptions {
  readonly days: string
  readonly source?: readonly string[]
  readonly fail?: boolean
}

/** `stale`: lists flags that can be removed. */
export function addStaleCommand(program: Command, start: Start): void {
  const command = program
    .command('stale')
    .description(
      'list finished releases, and flags that are unused, the same for all users, or past their removal date',
    )
    .option('--days <number>', 'how many days a flag must go without evaluations', '30')
    .option('--source <folders...>', 'list the lines of source code that contain the flag')
    .option('--fail', 'exit with code 1 if there are stale flags')
  addConnectionOptions(command, 'namespaces').action(
    start(async ({ api, namespace, print }, { days, source, fail }: StaleOptions) => {
      const stale = (await api.request({
        method: 'GET',
        path: '/reports/stale',
        query: { namespace, days },
      })) as StaleReport
      const find = source && searchSource(stale, source)
      const searched =
        listStale(stale).length === 0 ? await describeSearch({ api, namespace }, { covers: 'namespaces' }) : ''
      await print(find ? withSource(stale, find) : stale, () => describe(stale, find) + searched)
      const { length } = stale.flags
      if (fail && length > 0) throw new CommandError(length === 1 ? '1 flag is stale.' : `${length} flags are stale.`)
    }),
  )
}

function searchSource(report: StaleReport, folders: readonly string[]): FindSource {
  const keys = listStale(report).map(({ key }) => key)
  const found = folders.map((folder) => findInSource(folder, keys))
  return (key) => found.flatMap((references) => references.get(key) ?? [])
}

function withSource({ flags, finished, ...report }: StaleReport, find: FindSource): object {
  const add = (flag: Omit<StaleFlag, 'reasons'>) => ({
    ...flag,
    source: find(flag.key),
    removable: flag.removable && find(flag.key).length === 0,
  })
  return { ...report, flags: flags.map(add), finished: finished?.map(add) }
}

/** Names the first lines of source code. */
function sourceText(source: readonly SourceReference[]): string {
  const [first, ...others] = source
  if (!first) return 'none'
  return `${first.file}:${first.line}${others.length > 0 ? ` and ${others.length} more` : ''}`
}

function describe(report: StaleReport, find: FindSource | undefined): string {
  const { days, countedSince, partial, skipped } = report
  const rows = listStale(report).map((flag) => [
    flag.namespace === 'default' ? flag.key : `${flag.namespace} ${flag.key}`,
    flag.reasons.map((reason) => describeReason(reason, days, flag)).join('; '),
    flag.lastEvaluatedAt === null ? (flag.uncounted ? 'unknown' : 'never') : formatLastEvaluation(flag.lastEvaluatedAt),
    flag.owner ?? '',
    formatDependents(flag.blockedBy),
    ...(find ? [sourceText(find(flag.key))] : []),
    adviseNextStep(flag, find?.(flag.key)),
  ])
  const head = [
    'FLAG',
    'REASON',
    'LAST EVALUATION',
    'OWNER',
    'USED BY',
    ...(find ? ['IN SOURCE CODE'] : []),
    'NEXT STEP',
  ]
  const table = formatTable([head, ...rows])
  const isYoung = Date.parse(countedSince) > clusterNow() - days * 86_400_000
  const notice = [
    isYoung ? `Evaluations have been counted only since ${countedSince}. Try a lower --days.\n` : '',
    !isYoung && listStale(report).some(({ lastEvaluatedAt, uncounted }) => !lastEvaluatedAt && !uncounted)
      ? `"never" only covers the counts since ${countedSince}, and at most 90 days.\n`
      : '',
    skipped ? `Not checked: ${skipped.join(', ')}. That takes read access to every environment there.\n` : '',
  ].join('')
  if (partial)
    return `${rows.length === 0 ? '' : table}${notice}${partialNotice} Some stale flags may be missing from the list.\n`
  return (
    (rows.length === 0 ? `No flag is stale${skipped ? ' in the namespaces that were checked' : ''}.\n` : table) + notice
  )
}

function formatDependents({ flags, segments, clients, services = clients }: StaleFlag['blockedBy']): string {
  return [...flags, ...segments, ...services].join(', ')
}

function adviseNextStep(
  { namespace, key, blockedBy, lastEvaluatedAt, removable, uncounted }: ListedFlag,
  source: readonly SourceReference[] = [],
): string {
  if (removable && source.length === 0)
    return `flags-mesh delete ${quoteForShell(key)}${formatScopeOptions({ namespace, environment: undefined })}`
  if (uncounted && !lastEvaluatedAt && source.length === 0) return 'check whether any code still reads it'
  return source.length > 0 || lastEvaluatedAt || formatDependents(blockedBy)
    ? 'remove its uses'
    : 'wait for 7 days of usage data'
}

function describeReason(
  reason: string,
  days: number,
  flag: Pick<ListedFlag, 'variation' | 'expectedUntil' | 'uncounted'>,
): string {
  if (reason === 'finished') return 'release finished'
  if (reason === 'unused') return `no evaluations ${flag.uncounted ? 'reported ' : ''}in ${days} days`
  if (reason === 'oneSided') return `"${flag.variation}" for all users in ${days} days`
  return `expected removal on ${flag.expectedUntil}`
}
