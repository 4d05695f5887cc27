import { nodeTime } from '../base/node-time.ts'
import type { Scope } from '../base/scope.ts'
import type { Existing } from '../evaluation/compile/check/check-references.ts'
import type { Flag, FlagDefinition } from '../evaluation/model/model.ts'
import { findUsedSegments } from '../formats/export-source.ts'
import { ScopeTranslator } from './scope-translator.ts'
import type { SdkTranslator } from './sdk-format.ts'
import { type Mismatch, reasonAgainstChild, translateClosest } from './translate-closest.ts'
import type { TranslatedRuleset } from './translated-flags.ts'
import type { Translation } from './translation.ts'

/** A scope without flags counts like this many flags. Clients can invent namespaces. */
const flagsPerScope = 20

interface Cached<Item> {
  readonly scope: Scope
  readonly translator: ScopeTranslator<Item>
}

/**
 * Translates flags to a vendor's format on first request, and shares the result between clients. Scopes with an open
 * stream are always kept. Of the rest, the most recently used are kept, up to `flagsMax` flags in total.
 */
export class TranslationCache<Item> {
  readonly #format: SdkTranslator<Item>
  readonly #ruleset: TranslatedRuleset
  readonly #flagsMax: number
  /** The least recently used first. */
  readonly #scopes = new Map<string, Cached<Item>>()
  readonly #followed = new Set<Scope>()

  constructor(format: SdkTranslator<Item>, ruleset: TranslatedRuleset, flagsMax = Number.POSITIVE_INFINITY) {
    this.#format = format
    this.#ruleset = ruleset
    this.#flagsMax = flagsMax
  }

  /** The server whose SDKs use the format. */
  get server(): string {
    return this.#format.server
  }

  async of(asked: Scope): Promise<Translation<Item>> {
    const { scope, name } = this.#resolve(asked)
    const held = this.#use(name)
    const cached = held ?? { scope, translator: new ScopeTranslator(this.#format, this.#ruleset, scope) }
    if (!held) this.#scopes.set(name, cached)
    try {
      const translation = await cached.translator.current()
      if (!held) this.#dropUnused(name)
      return translation
    } catch (error) {
      // The next request begins again.
      if (this.#scopes.get(name) === cached) this.#scopes.delete(name)
      throw error
    }
  }

  /** Returns the translation synchronously if it is up to date. */
  known(asked: Scope): Translation<Item> | undefined {
    return this.#use(this.#resolve(asked).name)?.translator.known()
  }

  /** Keeps a scope until the returned function is called, so that its streams receive only differences. */
  follow(asked: Scope): () => void {
    const own = { ...asked }
    this.#followed.add(own)
    return () => void this.#followed.delete(own)
  }

  /** Returns the scopes in which SDKs lack flags because of their size, with the number of these flags. */
  oversized(): readonly (Scope & { readonly flags: number })[] {
    const all = Array.from(this.#scopes.values(), ({ scope, translator }) => ({
      ...scope,
      flags: translator.oversized,
    }))
    return all.filter(({ flags }) => flags > 0)
  }

  /** Returns how SDKs differ from this version of a flag, which need not be stored. `definitions` has the others. */
  findMismatch(flag: FlagDefinition, environment: string, definitions: Existing): Mismatch | undefined {
    const { namespace, key } = flag
    const fault = this.#format.omitsInvalid && this.#ruleset.findFault(namespace, environment, key)
    if (fault) return { reason: `it is invalid: ${fault}`, isOmitted: true }
    const closest = translateClosest(
      this.#format,
      flag as Flag,
      { namespace, environment },
      {
        nowMs: nodeTime.wallMs(),
        flag: (name) => definitions.flag(namespace, name),
        segment: (name) => definitions.segment(namespace, name),
        isSegmentUsed: (name) => {
          const flags = this.#ruleset
            .flags(namespace)
            .flatMap((stored) => definitions.flag(namespace, stored.key) ?? [])
          return findUsedSegments([flag, ...flags], environment, (one) => definitions.segment(namespace, one)).has(name)
        },
        // They only determine the ids of segments, which cause no reason.
        segmentKeys: () => [],
      },
    )
    if (typeof closest === 'string') return { reason: closest, isOmitted: true }
    const parent = this.#format.listParents?.(closest.item).find((name) => {
      const found = definitions.flag(namespace, name)
      return found && this.findMismatch(found, environment, definitions)?.isOmitted
    })
    return parent === undefined
      ? closest.mismatch
      : { reason: reasonAgainstChild(this.#format, parent), isOmitted: true }
  }

  #resolve({ namespace, environment: asked }: Scope): { readonly scope: Scope; readonly name: string } {
    const environment = this.#ruleset.environment(namespace, asked)
    return { scope: { namespace, environment }, name: `${namespace}|${environment}` }
  }

  #use(name: string): Cached<Item> | undefined {
    const cached = this.#scopes.get(name)
    if (!cached) return undefined
    this.#scopes.delete(name)
    this.#scopes.set(name, cached)
    return cached
  }

  #dropUnused(newest: string): void {
    const estimateCost = ({ translator }: Cached<Item>) => translator.size + flagsPerScope
    let flags = this.#scopes.values().reduce((sum, cached) => sum + estimateCost(cached), 0)
    if (flags <= this.#flagsMax) return
    const followed = new Set(Array.from(this.#followed, (scope) => this.#resolve(scope).name))
    for (const [name, cached] of this.#scopes) if (followed.has(name)) flags -= estimateCost(cached)
    for (const [name, cached] of this.#scopes) {
      if (flags <= this.#flagsMax) return
      if (followed.has(name) || name === newest) continue
      this.#scopes.delete(name)
      flags -= estimateCost(cached)
    }
  }
}
