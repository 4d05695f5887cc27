import type { DocumentFormat } from '../base/document-formats.ts'
import { nodeTime } from '../base/node-time.ts'
import type { Scope } from '../base/scope.ts'
import type { Permissions } from '../catalog/audit-log/permissions.ts'
import { type KeyUses, sdkUse } from '../counters/key-uses.ts'
import type { Existing } from '../evaluation/compile/check/check-references.ts'
import { defaultEnvironment } from '../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../evaluation/model/model.ts'
import { keySchema } from '../evaluation/model/schema.ts'
import type { Ruleset } from '../evaluation/ruleset/ruleset.ts'
import type { SdkFormat } from './sdk-format.ts'
import type { Mismatch } from './translate-closest.ts'
import type { Translations } from './translations.ts'

type Format = Exclude<DocumentFormat, 'flags'>

/** One vendor's SDKs in one environment. */
export interface Sdks extends Pick<SdkFormat, 'server' | 'algorithms'> {
  /** Returns how they differ from a flag. `definitions` has the flags and segments that it refers to. */
  readonly findMismatch: (flag: FlagDefinition, definitions: Existing) => Mismatch | undefined
}

/** Clients can invent scopes. A node records this many that do not exist yet, each until a week without a request. */
const futureScopesMax = 20
const futureScopeMs = 7 * 86_400_000

/** Tracks which environments vendor SDKs fetch flags from, across all nodes. */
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

  /** Returns the SDKs that fetch a namespace, by environment. */
  connected(namespace: string, permissions: Permissions): ReadonlyMap<string, readonly Sdks[]> {
    const all = this.#keyUses.startingWith(sdkUse()).flatMap((use) => {
      const [, format, fetched, asked = ''] = use.split('|')
      // A hidden environment can inherit from `default`. A warning must not reveal whether it does.
      const environment = permissions.seesEnvironment(asked) ? asked : defaultEnvironment
      if (fetched !== namespace || !permissions.seesEnvironment(environment)) return []
      const known = this.#translations.formats.find(({ name }) => name === format)
      if (!known) return []
      const findMismatch: Sdks['findMismatch'] = (flag, definitions) =>
        this.#translations.in(known).findMismatch(flag, environment, definitions)
      return { ...known, environment, findMismatch }
    })
    return Map.groupBy(all, ({ environment }) => environment)
  }
}
