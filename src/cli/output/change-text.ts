import { allNamespaces } from '../../base/register-keys.ts'
import { firstNames } from '../../base/text/list-text.ts'
import { defaultEnvironment, environmentsWith } from '../../evaluation/model/effective-settings.ts'
import type { EnvironmentSettings, Flag } from '../../evaluation/model/model.ts'

export function placeOf(environment: string | undefined): string {
  return environment === undefined || environment === 'default' ? '' : ` in ${environment}`
}

export function timeOf(at: string | undefined): string {
  return at === undefined ? '' : ` from ${at}`
}

/** Returns ` in default, and in dev and production, which inherit from it`, or '' without such environments. */
export function inheritedText(names: readonly string[]): string {
  if (names.length === 0) return ''
  return ` in default, and in ${environmentList(names)}, which ${names.length === 1 ? 'inherits' : 'inherit'} from it`
}

/** Environments that a sentence names. A namespace can have hundreds for pull requests. */
const namedMax = 10

export function environmentList(names: readonly string[]): string {
  return names.length > namedMax ? firstNames(names, namedMax) : new Intl.ListFormat('en').format(names)
}

/** Names the environments with own values of these settings, which a change of `default` leaves as they are. */
export function unchangedText(
  flags: readonly Pick<Flag, 'environments'>[],
  environment: string | undefined,
  ...settings: readonly (keyof EnvironmentSettings)[]
): string {
  if ((environment ?? defaultEnvironment) !== defaultEnvironment) return ''
  const names = [...new Set(flags.flatMap((flag) => environmentsWith(flag, ...settings)))].sort()
  if (names.length === 0) return ''
  const own = names.length === 1 ? 'has settings of its own' : 'have settings of their own'
  return ` Unchanged in ${new Intl.ListFormat('en').format(names)}, which ${own}.`
}

/** Returns a sentence about the schedule that an immediate change ends, or '' if it has no further step. */
export function endedSchedule(key: string, steps: readonly { readonly at: string }[]): string {
  const next = steps.find(({ at }) => Date.parse(at) > Date.now())
  return next ? ` This ended the schedule of ${key}, whose next step was at ${next.at}.` : ''
}

/** Names the environment of a protection or freeze, and its namespace unless that is `default`. */
export function restrictedPlace({
  namespace,
  environment,
}: {
  readonly namespace: string
  readonly environment: string
}): string {
  if (namespace === allNamespaces) return `${environment} in all namespaces`
  return namespace === 'default' ? environment : `${environment} in the namespace ${namespace}`
}
