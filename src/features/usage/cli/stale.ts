import type { Command } from 'commander'
import { CommandError } from '../../../cli/command-error.ts'
import { type Start, scopeOptions, talking } from '../../../cli/connection/session.ts'
import { lastEvaluated } from '../../../cli/output/ago.ts'
import { formatTable } from '../../../cli/output/table.ts'
import type { FinishedFlag, StaleFlag, StaleReport } from '../schemas.ts'
import { partialNotice } from './partial-notice.ts'
import { findInSource, type SourceReference } from './source-references.ts'

interface ListedFlag extends StaleFlag {
  /** Only with --source. */
  readonly source?: readonly SourceReference[]
}

interface StaleResponse extends Omit<StaleReport, 'flags'> {
  readonly flags: readonly ListedFlag[]
}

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
    .option('--days <number>', 'length of the period without evaluations', '30')
    .option('--source <folders...>', 'list the lines of source code that contain the flag')
    .option('--fail', 'exit with code 1 if there are stale flags')
  talking(command, 'namespaces').action(
    start(async ({ api, namespace, print }, { days, source, fail }: StaleOptions) => {
      const stale = (await api.request({
        method: 'GET',
        path: '/reports/stale',
        query: { namespace, days },
      })) as StaleResponse
      const response = source ? withSource(stale, source) : stale
      await print(response, () => describe(response) + describeFinished(response.finished))
      const { length } = response.flags
      if (fail && length > 0) throw new CommandError(length === 1 ? '1 flag is stale.' : `${length} flags are stale.`)
    }),
  )
}

function withSource(response: StaleResponse, folders: readonly string[]): StaleResponse {
  const keys = response.flags.map(({ key }) => key)
  const found = folders.map((folder) => findInSource(folder, keys))
  const source = (key: string) => found.flatMap((references) => references.get(key) ?? [])
  return { ...response, flags: response.flags.map((flag) => ({ ...flag, source: source(flag.key) })) }
}

/** Names the first lines of source code. Without any, the flag can be deleted. */
function sourceText(source: readonly SourceReference[]): string {
  const [first, ...others] = source
  if (!first) return 'none'
  return `${first.file}:${first.line}${others.length > 0 ? ` and ${others.length} more` : ''}`
}

function describe({ days, countedSince, flags, partial }: StaleResponse): string {
  const hasSource = flags.some(({ source }) => source !== undefined)
  const rows = flags.map(({ namespace, key, lastEvaluatedAt, owner = '', blockedBy, source = [], ...flag }) => [
    namespace === 'default' ? key : `${namespace} ${key}`,
    flag.reasons.map((reason) => sentenceOf(reason, days, flag)).join('; '),
    lastEvaluatedAt === null ? 'never' : lastEvaluated(lastEvaluatedAt),
    owner,
    usersOf(blockedBy),
    ...(hasSource ? [sourceText(source)] : []),
  ])
  const head = ['FLAG', 'REASON', 'LAST EVALUATION', 'OWNER', 'USED BY', ...(hasSource ? ['IN SOURCE CODE'] : [])]
  const table = formatTable([head, ...rows])
  const isYoung = Date.parse(countedSince) > Date.now() - days * 86_400_000
  const notice = isYoung ? `Evaluations are counted only since ${countedSince}. Use fewer --days.\n` : ''
  if (partial) return `${rows.length === 0 ? '' : table}${notice}${partialNotice} The list can lack stale flags.\n`
  return (rows.length === 0 ? 'No flag is stale.\n' : table) + notice
}

function usersOf({ flags, segments, clients, services = clients }: StaleFlag['blockedBy']): string {
  return [...flags, ...segments, ...services].join(', ')
}

function describeFinished(finished: readonly FinishedFlag[] = []): string {
  if (finished.length === 0) return ''
  const rows = finished.map(({ namespace, key, owner = '', blockedBy, removable }) => [
    namespace === 'default' ? key : `${namespace} ${key}`,
    owner,
    usersOf(blockedBy),
    removable ? `flags-mesh delete ${key}${scopeOptions({ namespace, environment: undefined })}` : 'remove its uses',
  ])
  return `\n${formatTable([['FINISHED RELEASE', 'OWNER', 'USED BY', 'NEXT STEP'], ...rows])}`
}

function sentenceOf(reason: string, days: number, flag: Pick<ListedFlag, 'variation' | 'expectedUntil'>): string {
  if (reason === 'unused') return `no evaluations in ${days} days`
  if (reason === 'oneSided') return `"${flag.variation}" for all users in ${days} days`
  return `expected removal on ${flag.expectedUntil}`
}
