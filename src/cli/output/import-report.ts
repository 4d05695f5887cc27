import { type ChangedSetting, describeChanges, formatChange } from '../../authoring/description/describe-changes.ts'
import { summarizeChanges } from '../../authoring/description/summarize-changes.ts'
import type { Impact } from '../../authoring/impact/impact.ts'
import { clusterNow } from '../../base/cluster-clock.ts'
import { printable } from '../../base/text/printable.ts'
import { type Difference, differencesMax, differenceText } from '../../catalog/model/document-diff.ts'
import { joinPath, withoutUndefined } from '../../evaluation/model/values/well-formed.ts'
import type { ApiResponse } from '../../schemas/responses.ts'
import { formatUtcTime } from './format-ago.ts'
import { warningLines } from './format-write-warnings.ts'
import { formatImpact, mergeImpacts } from './impact-text.ts'
import { formatTable } from './table.ts'
import type { Terminal } from './terminal.ts'

type Counts = Readonly<Record<'created' | 'updated' | 'unchanged' | 'deleted', number>>

interface Change {
  readonly kind: string
  readonly namespace?: string
  readonly key: string
  readonly change: 'created' | 'updated' | 'deleted'
  /** The definitions. Absent if the response of the node would be too long. */
  readonly before?: object | undefined
  readonly after?: object | undefined
  /** A summary of the differences. */
  readonly differs?: readonly Difference[]
}

type Drift = NonNullable<ApiResponse<'importReport'>['drift']>[number]

/** The response of an import. */
export interface ImportReport {
  readonly environments?: readonly string[]
  /** Absent if only the request's own namespace changes. */
  readonly changedNamespaces?: readonly string[]
  readonly drift?: readonly Drift[]
  readonly format?: string
  readonly impact?: Impact | undefined
  readonly flags: Counts
  readonly segments: Counts
  /** Set for a dry run. Sent as `If-Match`, it ensures that nothing has changed since. */
  readonly plan?: string
  readonly changes?: readonly Change[]
  /** Number of changes that the response leaves out. */
  readonly changesLeftOut?: number
  readonly skipped?: readonly { readonly path: string; readonly message: string }[]
  readonly warnings?: readonly { readonly path: string; readonly message: string }[]
  /** Set for a dry run: the protected environments that it changes. */
  readonly approvals?: readonly { readonly environment: string }[]
}

/** Returns the number of changed flags and segments. */
export function countChanges({ flags, segments }: Pick<ImportReport, 'flags' | 'segments'>): number {
  return [flags, segments].reduce((sum, { created, updated, deleted }) => sum + created + updated + deleted, 0)
}

const kinds = ['created', 'updated', 'unchanged', 'deleted'] as const

function combine(first: Counts, second: Counts, sign: 1 | -1): Counts {
  return Object.fromEntries(kinds.map((kind) => [kind, first[kind] + sign * second[kind]])) as Counts
}

/** Combines the reports of two consecutive imports. */
export function mergeReports(first: ImportReport, second: ImportReport): ImportReport {
  const both = <T>(a: readonly T[] = [], b: readonly T[] = []) => {
    const all = new Map([...a, ...b].map((one) => [JSON.stringify(one), one]))
    return all.size > 0 ? [...all.values()] : undefined
  }
  const leftOut = (first.changesLeftOut ?? 0) + (second.changesLeftOut ?? 0)
  return withoutUndefined({
    ...second,
    flags: combine(first.flags, second.flags, 1),
    segments: combine(first.segments, second.segments, 1),
    changes: both(first.changes, second.changes),
    changesLeftOut: leftOut > 0 ? leftOut : undefined,
    changedNamespaces: both(first.changedNamespaces, second.changedNamespaces),
    skipped: both(first.skipped, second.skipped),
    warnings: both(first.warnings, second.warnings),
    approvals: both(first.approvals, second.approvals),
    impact: mergeImpacts(first.impact, second.impact),
    // Accepts only one import.
    plan: undefined,
  })
}

/** Removes the changes in `part` from a report that includes them. */
export function subtractReport(whole: ImportReport, part: ImportReport): ImportReport {
  const identifyChange = ({ kind, namespace, key }: Change) => `${kind} ${namespace} ${key}`
  const known = new Set(part.changes?.map(identifyChange))
  const changes = whole.changes?.filter((change) => !known.has(identifyChange(change)))
  const flags = combine(whole.flags, part.flags, -1)
  const segments = combine(whole.segments, part.segments, -1)
  const total = countChanges({ flags, segments })
  return { ...whole, flags, segments, ...(changes && { changes, changesLeftOut: total - changes.length }) }
}

/**
 * Formats the impact, changed settings, warnings, skipped parts and totals. A terminal gets the dashboard's wording,
 * while files and pipes get setting paths that scripts can parse.
 */
export function describeReport(report: ImportReport, { columns }: Pick<Terminal, 'columns'>): string {
  const { flags, segments, changes = [], changesLeftOut = 0, skipped = [], warnings = [], approvals = [] } = report
  const row = (name: string, counts: Counts) => [
    name,
    ...[counts.created, counts.updated, counts.unchanged, counts.deleted].map(String),
  ]
  const table = formatTable([
    ['', 'created', 'updated', 'unchanged', 'deleted'],
    row('flags', flags),
    row('segments', segments),
  ])
  return [
    report.impact && countChanges(report) > 0 ? `${formatImpact(report.impact)}\n` : '',
    ...listByNamespace(changes, (change) => describeChange(change, columns === undefined ? listPaths : listSentences)),
    changesLeftOut > 0 ? `… and ${changesLeftOut} more changes\n` : '',
    ...listByNamespace(report.drift ?? [], (drift) => `drift: ${printable(describeDrift(drift))}\n`),
    warningLines([...warnings, ...approvals.map(formatApprovalWarning)]),
    ...skipped.map(({ path, message }) => `skipped: ${printable(`${path} ${message}`)}\n`),
    report.changedNamespaces ? `Namespaces with changes: ${printable(report.changedNamespaces.join(', '))}\n` : '',
    table,
  ].join('')
}

/** Lists changes the way a terminal shows them in a plan. */
export function listPlannedChanges({ changes = [] }: Pick<ImportReport, 'changes'>): string {
  return changes.map((change) => describeChange(change, listSentences)).join('')
}

/** Adds a heading for each namespace, unless `default` is the only one. */
function listByNamespace<Item extends Pick<Change, 'namespace'>>(
  items: readonly Item[],
  describe: (item: Item) => string,
): readonly string[] {
  const groups = Map.groupBy(items, ({ namespace = 'default' }) => namespace)
  if (groups.size === 1 && groups.has('default')) return items.map(describe)
  return [...groups].flatMap(([namespace, own]) => [`namespace ${printable(namespace)}:\n`, ...own.map(describe)])
}

/** Returns a dry run's warning about a protected environment. */
export function formatApprovalWarning({ environment }: { readonly environment: string }) {
  const message = 'requires approval: apply and import propose these changes'
  return { path: joinPath('environments', environment), message }
}

function describeDrift({ kind, key, path, file, cluster }: Drift): string {
  if (path === '') return `${kind} ${key} was ${cluster} in the cluster`
  return `${kind} ${key} keeps ${path}: ${differenceText(cluster)} (file: ${differenceText(file)})`
}

function describeChange({ kind, key, change, before, after, differs = [] }: Change, list: typeof listPaths): string {
  const sign = { created: '+', updated: '~', deleted: '-' }[change]
  const lines = before && after ? list(before, after) : summarizeDifferences(differs)
  return [`${sign} ${kind} ${key}`, ...lines, ''].join('\n')
}

/** Maximum characters of a changed setting in one line. */
const lineCharactersMax = 100

/** Returns the lines of changed settings, with everything that differs. */
function listPaths(before: object, after: object): readonly string[] {
  return describeChanges(before, after).flatMap((changed) => {
    const { path, removed, added } = changed
    const line = `    ${printable(formatChange(changed))}`
    if (removed.length < 2 && added.length < 2 && line.length <= lineCharactersMax) return [line]
    return [`    ${path}:`, ...listDetails(changed)]
  })
}

/** Does the same in sentences. Details follow if a sentence lacks one, because people approve what they read. */
function listSentences(before: object, after: object): readonly string[] {
  return summarizeChanges(before, after, { atMs: clusterNow(), time: formatUtcTime, lineTime: String }).flatMap(
    (changed) => {
      const { environment, summary, removed, added } = changed
      const isComplete = [...removed, ...added].every((line) => summary.includes(line.replace(/^\d+\. /, '')))
      const line = `    ${printable(environment ? `[${environment}] ${summary}` : summary)}`
      return isComplete && !summary.includes('…') ? [line] : [line, ...listDetails(changed)]
    },
  )
}

function listDetails({ removed, added }: ChangedSetting): readonly string[] {
  const signed = (sign: string) => (text: string) => `      ${sign} ${printable(text)}`
  return [...removed.map(signed('-')), ...added.map(signed('+'))]
}

function summarizeDifferences(differs: readonly Difference[]): readonly string[] {
  const formatDifference = (value: unknown) => printable(differenceText(value))
  const lines = differs.map(
    ({ path, before, after }) => `    ${path}: ${formatDifference(before)} -> ${formatDifference(after)}`,
  )
  return differs.length < differencesMax ? lines : [...lines, '    … and possibly more']
}
