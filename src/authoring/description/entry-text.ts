import { allNamespaces } from '../../base/register-keys.ts'
import { abbreviateList } from '../../base/text/list-text.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { parseOverrideKey, toSharedKey } from '../../evaluation/model/override-keys.ts'
import { describeLoggedStops, type LoggedStop } from '../../evaluation/model/stop.ts'
import type { TimeText } from './definition-text.ts'
import { describeSettings } from './settings-text.ts'
import { summarizeChanges } from './summarize-changes.ts'
import { pluralize } from './words.ts'

/** The fields of an audit log entry that say what happened. */
export interface LoggedChange {
  readonly kind: string
  readonly namespace?: string | undefined
  readonly key: string
  readonly change: 'created' | 'updated' | 'deleted' | 'rolledBack' | 'imported'
  readonly beforeVersion: string | null
  readonly before: object | null
  readonly after: object | null
  /** Set for changes of protected environments, and for a proposal that was applied. */
  readonly approval?: object | undefined
}

/** What the log stores of a proposal. A decision has only `agrees`, and a deletion nothing. */
interface LoggedProposal {
  readonly changes?: readonly { readonly key: string }[]
  readonly agrees?: boolean
}

/** What the log stores of approvals, freezes and the settings of namespaces, which share the kind `protection`. */
interface Protection {
  readonly approvals?: number
  readonly frozen?: { readonly from: string; readonly until: string }
  readonly keyPattern?: string
  readonly defaultAlgorithm?: string
}

const verbs = {
  created: 'created',
  updated: 'changed',
  deleted: 'deleted',
  rolledBack: 'rolled back',
  imported: 'imported',
}

/** Names a change in one or two words. An undo restores a deleted flag, and deletes a created one. */
export function changeVerb({ change, beforeVersion, after }: LoggedChange): string {
  if (change !== 'rolledBack') return verbs[change]
  return after === null ? verbs.deleted : beforeVersion === null ? 'restored' : verbs.rolledBack
}

/** Names what happened to a proposal. The log itself only records that it was changed or deleted. */
export function proposalVerb(entry: LoggedChange): string {
  if (entry.change === 'deleted') return entry.approval ? 'applied' : 'withdrawn'
  const { agrees } = (entry.after ?? {}) as LoggedProposal
  return agrees === undefined ? changeVerb(entry) : agrees ? 'approved' : 'declined'
}

/** Names the flags and segments that a proposal changes: `pay and 2 more`. Undefined if the entry lacks them. */
export function describeProposedKeys({ before, after }: LoggedChange): string | undefined {
  const { changes = [] } = (after ?? before ?? {}) as LoggedProposal
  return abbreviateList(listChangedKeys(changes), 1) || undefined
}

/** Overridden segments come first, because promoting one also repoints every flag that uses it. */
export function listChangedKeys(changes: readonly { readonly key: string }[]): readonly string[] {
  const keys = changes.map(({ key }) => key)
  return [...new Set([...keys.filter(parseOverrideKey), ...keys].map(toSharedKey))]
}

/** Returns the environment whose protection, freeze or existence an entry changes, or undefined for other entries. */
export function findEntryEnvironment({ kind, namespace, key }: LoggedChange): string | undefined {
  // The key of a setting of a namespace is that namespace.
  return (kind === 'protection' || kind === 'environment') && namespace ? key : undefined
}

/** Returns a sentence such as `production now requires 1 approval`, or undefined for other kinds of entries. */
export function describeEnvironmentEntry(entry: LoggedChange, time: TimeText): string | undefined {
  if (entry.kind !== 'protection' && entry.kind !== 'environment') return undefined
  const environment = findEntryEnvironment(entry)
  const home = entry.namespace === allNamespaces ? 'all namespaces' : entry.namespace
  const place = home === 'default' ? environment : `${environment} in ${home}`
  if (entry.kind === 'environment') return `Environment ${place} ${changeVerb(entry)}`
  const { approvals, frozen, keyPattern, defaultAlgorithm } = (entry.after ?? {}) as Protection
  if (defaultAlgorithm) return `New percentages in ${entry.key} use the algorithm ${defaultAlgorithm}`
  if (environment === undefined)
    return `New keys in ${entry.key} ${keyPattern === undefined ? 'need no pattern' : `must match ${keyPattern}`}`
  if (frozen) return `${place} is frozen from ${time(frozen.from)} until ${time(frozen.until)}`
  if (approvals !== undefined) return `${place} now requires ${pluralize(approvals, 'approval')}`
  const former = (entry.before ?? {}) as Protection
  if (former.frozen) return `${place} is no longer frozen`
  return former.approvals === undefined ? `A restriction of ${place} ended` : `${place} no longer requires approval`
}

/** Describes what a scheduled step changed in each environment. Empty for other entries. */
export function describeScheduledEntry(entry: LoggedChange & { readonly version: string; readonly at: string }) {
  if (entry.kind !== 'flag' || entry.version !== entry.beforeVersion || !entry.after) return []
  const flag = entry.after as FlagDefinition
  const atMs = Date.parse(entry.at)
  return [undefined, ...Object.keys(flag.environments ?? {})].flatMap((environment) => {
    const [was, is] = [atMs - 1, atMs].map((ms) => describeSettings(flag, environment ?? defaultEnvironment, ms))
    return was === is ? [] : { environment, summary: `${was} → ${is}` }
  })
}

/** Summarizes an entry's stops and its changes per environment, such as `[qa] Switch: on → off`. */
export function summarizeEntryChanges(
  entry: LoggedChange & {
    readonly version: string
    readonly at: string
    readonly stops?: readonly LoggedStop[] | undefined
  },
  time: TimeText,
): readonly string[] {
  const { before, after, at, stops } = entry
  if (entry.kind === 'proposal') {
    const keys = describeProposedKeys(entry)
    return [`Proposal ${keys ? `for ${keys} ` : ''}${proposalVerb(entry)}`]
  }
  const sentence = describeEnvironmentEntry(entry, time)
  if (sentence !== undefined) return [sentence]
  const changes = before && after ? summarizeChanges(before, after, { atMs: Date.parse(at), time }) : []
  const byEnvironment = Map.groupBy([...changes, ...describeScheduledEntry(entry)], ({ environment }) => environment)
  const summaries = [...byEnvironment].map(
    ([environment, own]) => `${environment ? `[${environment}] ` : ''}${own.map(({ summary }) => summary).join('. ')}`,
  )
  return [...summaries, ...describeLoggedStops(stops, changes.length > 0)]
}
