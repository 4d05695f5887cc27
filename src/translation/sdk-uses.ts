import type { Warning } from '../authoring/warnings/warning.ts'
import type { DocumentFormat } from '../base/document-formats.ts'
import { nodeTime } from '../base/node-time.ts'
import type { Scope } from '../base/scope.ts'
import type { WarnOfClients } from '../catalog/warnings/change-warnings.ts'
import { type KeyUses, sdkUse } from '../counters/key-uses.ts'
import { defaultEnvironment, settingsIn } from '../evaluation/model/effective-settings.ts'
import type { EnvironmentSettings, FlagDefinition, RolloutAlgorithm } from '../evaluation/model/model.ts'
import { keySchema } from '../evaluation/model/schema.ts'
import { servedIn } from '../evaluation/model/served.ts'
import type { Ruleset } from '../evaluation/ruleset/ruleset.ts'
import type { SdkFormat } from './sdk-format.ts'
import type { Translations } from './translations.ts'

type Format = Exclude<DocumentFormat, 'flags'>

/** Clients can invent scopes. A node records this many that do not exist yet, each until a week without a request. */
const futureScopesMax = 20
const futureScopeMs = 7 * 86_400_000

/** The environments whose flags SDKs of other servers fetch, at any node. */
export class SdkUses {
  readonly #keyUses: KeyUses
  readonly #translations: Translations
  readonly #ruleset: Pick<Ruleset, 'environment' | 'isUsed'>
  /** The last request for each use whose scope did not exist. */
  readonly #futureMs = new Map<string, number>()

  constructor(keyUses: KeyUses, translations: Translations, ruleset: Pick<Ruleset, 'environment' | 'isUsed'>) {
    this.#ruleset = ruleset
    this.#keyUses = keyUses
    this.#translations = translations
  }

  /** Records the scope that an SDK asks for. A service can start before the write that creates this scope. */
  note(format: Format, { namespace, environment }: Scope): void {
    const nowMs = nodeTime.wallMs()
    const asked = sdkUse(format, namespace, environment)
    const inForce = this.#ruleset.isUsed(namespace) && this.#ruleset.environment(namespace, environment)
    const isFuture =
      inForce !== environment && [namespace, environment].every((name) => keySchema.safeParse(name).success)
    if (!isFuture) this.#futureMs.delete(asked)
    if (isFuture && this.#reserve(asked, nowMs)) this.#keyUses.note(asked, nowMs)
    else if (inForce) this.#keyUses.note(sdkUse(format, namespace, inForce), nowMs)
  }

  #reserve(use: string, nowMs: number): boolean {
    for (const [other, lastMs] of this.#futureMs) if (nowMs - lastMs > futureScopeMs) this.#futureMs.delete(other)
    if (this.#futureMs.size >= futureScopesMax && !this.#futureMs.has(use)) return false
    this.#futureMs.set(use, nowMs)
    return true
  }

  /**
   * Warns that these SDKs do not receive a flag. Their programs would get their own default, without another sign of
   * the mistake.
   */
  readonly warningsOf: WarnOfClients = (flag, view, result, former = flag) => {
    const connected = this.#keyUses.startingWith(sdkUse()).flatMap((use) => {
      const [, format, namespace, asked = ''] = use.split('|')
      // A hidden environment can inherit from `default`. The warning must not reveal whether it does.
      const environment = view.seesEnvironment(asked) ? asked : defaultEnvironment
      if (namespace !== flag.namespace || !view.seesEnvironment(environment)) return []
      const known = this.#translations.formats.find(({ name }) => name === format)
      if (!known) return []
      const reasonAgainst = (one: FlagDefinition) =>
        this.#translations.in(known).reasonAgainst(one, environment, result)
      return { ...known, environment, reasonAgainst }
    })
    const byEnvironment = Map.groupBy(connected, ({ environment }) => environment)
    return [...byEnvironment].flatMap(([environment, sdks]) => warningOf(flag, environment, sdks, former))
  }
}

interface Sdks extends Pick<SdkFormat, 'server' | 'algorithms'> {
  readonly reasonAgainst: (flag: FlagDefinition) => string | undefined
}

/** Returns one warning for all SDKs of an environment, because a rollout has only one algorithm. */
function warningOf(
  flag: FlagDefinition,
  environment: string,
  connected: readonly Sdks[],
  former: FlagDefinition,
): readonly Warning[] {
  // SDKs receive every flag that is off. The mistake would show only after a user turns the flag on.
  const isOn = changed(flag, environment, { enabled: true })
  const failing = connected.filter(({ reasonAgainst }) => reasonAgainst(isOn) !== undefined)
  const [first] = failing
  if (!first) return []
  const { targeting, pathOf } = settingsIn(flag, environment)
  const { fallthrough } = targeting
  const isServed = ({ reasonAgainst }: Sdks, algorithm: RolloutAlgorithm) => {
    if (!fallthrough || !('rollout' in fallthrough)) return false
    const rollout = { ...fallthrough.rollout, algorithm }
    return reasonAgainst(changed(isOn, environment, { fallthrough: { rollout } })) === undefined
  }
  const algorithm = first.algorithms.find((one) => connected.every((sdks) => isServed(sdks, one)))
  const isConflict = failing.every((sdks) => sdks.algorithms.some((one) => isServed(sdks, one)))
  const advice =
    algorithm !== undefined
      ? `To fix this, use the algorithm "${algorithm}", which assigns users again. ${settingAdvice(flag, first)}`
      : isConflict
        ? `No algorithm for percentages serves the SDKs of ${serversOf(connected)} together.`
        : `The reason: ${first.reasonAgainst(isOn)}.`
  // Responses omit the warnings that a flag already had, so this one must differ when it takes effect.
  const isOnNow = (one: FlagDefinition) => servedIn(one, environment, nodeTime.wallMs()).enabled
  const start = isOnNow(flag) && !isOnNow(former) ? 'The flag goes on. ' : ''
  const message = `${start}Services with the SDKs of ${serversOf(failing)} will not receive ${flag.key} in ${environment}, and will use the default in their code. ${advice}`
  return [{ code: 'SDK_UNSUPPORTED', path: pathOf('fallthrough'), message, ...(algorithm && { algorithm }) }]
}

function settingAdvice({ namespace }: FlagDefinition, { algorithms: [algorithm] }: Sdks): string {
  const place = namespace === 'default' ? '' : ` -n ${namespace}`
  return `To select it for all new percentages, run: flags-mesh default-algorithm ${algorithm}${place}`
}

function serversOf(sdks: readonly Sdks[]): string {
  return [...new Set(sdks.map(({ server }) => server))].join(' and ')
}

function changed(flag: FlagDefinition, environment: string, settings: EnvironmentSettings): FlagDefinition {
  if (environment === defaultEnvironment) return { ...flag, ...settings } as FlagDefinition
  const { environments = {} } = flag
  return { ...flag, environments: { ...environments, [environment]: { ...environments[environment], ...settings } } }
}
