import type { DocumentFormat } from '../../base/document-formats.ts'
import { nodeTime } from '../../base/node-time.ts'
import { type KeyUses, sdkUse } from '../../counters/key-uses.ts'
import { defaultEnvironment, settingsIn } from '../../evaluation/model/effective-settings.ts'
import type { EnvironmentSettings, FlagDefinition } from '../../evaluation/model/model.ts'
import type { Warning } from '../../evaluation/model/warnings/warning.ts'
import type { Scope } from '../schemas.ts'
import type { WarnOfClients } from '../writes/change-warnings.ts'
import type { SdkFormat, Translations } from './translation-cache.ts'

type Format = Exclude<DocumentFormat, 'flags'>

/** The environments whose flags SDKs of other servers fetch, at any node. */
export class SdkUses {
  readonly #keyUses: KeyUses
  readonly #translations: Translations

  constructor(keyUses: KeyUses, translations: Translations) {
    this.#keyUses = keyUses
    this.#translations = translations
  }

  note(format: Format, { namespace, environment }: Scope): void {
    this.#keyUses.note(sdkUse(format, namespace, environment), nodeTime.wallMs())
  }

  /**
   * Warns that these SDKs do not receive a flag. Their programs would get their own default, without another sign of
   * the mistake.
   */
  readonly warningsOf: WarnOfClients = (flag, view, result) =>
    this.#keyUses.startingWith(sdkUse()).flatMap((use) => {
      const [, format, namespace, environment = ''] = use.split('|')
      if (namespace !== flag.namespace || !view.seesEnvironment(environment)) return []
      const known = this.#translations.formats.find(({ name }) => name === format)
      if (!known) return []
      const reasonAgainst = (one: FlagDefinition) =>
        this.#translations.in(known).reasonAgainst(one, environment, result)
      return warningOf(flag, environment, { ...known, reasonAgainst })
    })
}

interface Sdks extends Pick<SdkFormat, 'server' | 'algorithms'> {
  readonly reasonAgainst: (flag: FlagDefinition) => string | undefined
}

function warningOf(
  flag: FlagDefinition,
  environment: string,
  { algorithms, server, reasonAgainst }: Sdks,
): readonly Warning[] {
  // SDKs receive every flag that is off. The mistake would show only after a user turns the flag on.
  const isOn = changed(flag, environment, { enabled: true })
  const reason = reasonAgainst(isOn)
  if (reason === undefined) return []
  const { targeting, pathOf } = settingsIn(flag, environment)
  const { fallthrough } = targeting
  const path = pathOf('fallthrough')
  const algorithm = algorithms.find((one) => {
    if (!fallthrough || !('rollout' in fallthrough)) return false
    const rollout = { ...fallthrough.rollout, algorithm: one }
    return reasonAgainst(changed(isOn, environment, { fallthrough: { rollout } })) === undefined
  })
  const solution = algorithm === undefined ? '' : `. Set ${path}.rollout.algorithm to "${algorithm}"`
  const message = `does not reach the SDKs of ${server} in ${environment}, which return the default of the program: ${reason}${solution}`
  return [{ code: 'SDK_UNSUPPORTED', path, message, ...(algorithm !== undefined && { algorithm }) }]
}

function changed(flag: FlagDefinition, environment: string, settings: EnvironmentSettings): FlagDefinition {
  if (environment === defaultEnvironment) return { ...flag, ...settings } as FlagDefinition
  const { environments = {} } = flag
  return { ...flag, environments: { ...environments, [environment]: { ...environments[environment], ...settings } } }
}
