import { defaultEnvironment } from '../effective-settings.ts'
import type { FlagDefinition } from '../model.ts'
import type { TimeText } from './definition-text.ts'
import { describeSettings } from './settings-text.ts'
import { counted } from './words.ts'

/** The parts of an entry of the audit log that say what happened. */
export interface LoggedChange {
  readonly kind: string
  readonly namespace?: string | undefined
  readonly key: string
  readonly change: 'created' | 'updated' | 'deleted' | 'rolledBack' | 'imported'
  readonly beforeVersion: string | null
  readonly before: object | null
  readonly after: object | null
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

/** Returns the environment of an entry about its approvals, its freeze or its existence. Undefined for others. */
export function environmentOfEntry({ kind, namespace, key }: LoggedChange): string | undefined {
  // The key of a setting of a namespace is that namespace.
  return (kind === 'protection' || kind === 'environment') && namespace ? key : undefined
}

/** Returns a sentence such as `production now requires 1 approval`, or undefined for other kinds of entries. */
export function environmentSentence(entry: LoggedChange, time: TimeText): string | undefined {
  if (entry.kind !== 'protection' && entry.kind !== 'environment') return undefined
  const environment = environmentOfEntry(entry)
  const place = entry.namespace === 'default' ? environment : `${environment} of ${entry.namespace}`
  if (entry.kind === 'environment') return `Environment ${place} ${changeVerb(entry)}`
  const { approvals, frozen, keyPattern, defaultAlgorithm } = (entry.after ?? {}) as Protection
  if (defaultAlgorithm) return `New percentages in ${entry.key} use the algorithm ${defaultAlgorithm}`
  if (environment === undefined)
    return `New keys in ${entry.key} ${keyPattern === undefined ? 'need no pattern' : `must match ${keyPattern}`}`
  if (frozen) return `${place} is frozen from ${time(frozen.from)} until ${time(frozen.until)}`
  if (approvals !== undefined) return `${place} now requires ${counted(approvals, 'approval')}`
  const former = (entry.before ?? {}) as Protection
  if (former.frozen) return `${place} is no longer frozen`
  return former.approvals === undefined ? `A restriction of ${place} ended` : `${place} no longer requires approval`
}

/** Describes what a step of a schedule has changed, by environment. Returns none for other entries. */
export function scheduledSentences(entry: LoggedChange & { readonly version: string; readonly at: string }) {
  if (entry.kind !== 'flag' || entry.version !== entry.beforeVersion || !entry.after) return []
  const [flag, atMs] = [entry.after as FlagDefinition, Date.parse(entry.at)]
  return [undefined, ...Object.keys(flag.environments ?? {})].flatMap((environment) => {
    const [was, is] = [atMs - 1, atMs].map((ms) => describeSettings(flag, environment ?? defaultEnvironment, ms))
    return was === is ? [] : { environment, summary: `${was} → ${is}` }
  })
}
