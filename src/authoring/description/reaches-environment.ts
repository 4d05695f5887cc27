import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { parseOverrideKey } from '../../evaluation/model/override-keys.ts'
import { listStepTimes } from '../../evaluation/model/served.ts'
import { findAffectedEnvironments } from '../edits/affected.ts'
import { findEntryEnvironment } from './entry-text.ts'

type LoggedWrite = Parameters<typeof findEntryEnvironment>[0] & {
  readonly at: string
  readonly version: string
  readonly beforeVersion?: string | null
  readonly stops?: readonly { readonly environment: string }[]
}

/** Returns whether a change can alter what users get in an environment, or the rules for changing it. */
export function reachesEnvironment(entry: LoggedWrite, environment: string): boolean {
  const { kind, before, after, stops = [] } = entry
  if (kind === 'segment') return (parseOverrideKey(entry.key)?.environment ?? environment) === environment
  if (kind !== 'flag') return findEntryEnvironment(entry) === environment
  if (!before || !after || stops.some((stop) => stop.environment === environment)) return true
  const [was, is] = [before, after] as unknown as [FlagDefinition, FlagDefinition]
  if (entry.version !== entry.beforeVersion) return findAffectedEnvironments(was, is, [environment]).length > 0
  return listStepTimes(is, environment).includes(Date.parse(entry.at))
}
