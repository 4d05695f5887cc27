import { hash } from 'node:crypto'
import type { Logger } from 'pino'
import type { DocumentFormat } from '../../base/document-formats.ts'
import { translatedTextMax, translationsKeptMax } from '../../base/limits.ts'
import { nodeTime } from '../../base/node-time.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { Existing } from '../../evaluation/compile/check/check-references.ts'
import { scheduledInstants } from '../../evaluation/compile/time/scheduled-instants.ts'
import type { Flag, FlagDefinition, RolloutAlgorithm, SegmentDefinition } from '../../evaluation/model/model.ts'
import type { Scope } from '../schemas.ts'
import type { ResponseCache } from '../server/response-cache.ts'
import type { RecentChanges } from '../stream/recent-changes.ts'
import { forEachYielding } from '../transport/yield-every.ts'
import { weakEtagOf } from '../writes/writing.ts'

/** Dependencies of the routes that return translated flags. */
export interface TranslationDeps {
  readonly catalog: Catalog
  readonly documents: ResponseCache
  readonly logger: Pick<Logger, 'warn'>
  readonly recent: RecentChanges
}

/** The format in which the SDKs of another server fetch flags. */
export interface SdkTranslator<Item> {
  /** The server, for messages. */
  readonly server: string
  /** Omits flags that a merge of valid writes has made invalid, because a node returns an error for some contexts. */
  readonly omitsInvalid?: true
  /** Returns the flag in this format, or the reason why there is no equivalent. */
  translate(flag: Flag, scope: Scope, source: TranslationSource): Item | string
  /** Returns the characters of long texts in an item. */
  textIn(item: Item): number
  /** Returns the flags without which SDKs evaluate this one incorrectly. */
  parentsOf(item: Item): readonly string[]
}

/** Finds the flags and segments that a flag refers to. */
export interface TranslationSource {
  /** Wall clock. The format has no schedules, so an item contains the settings at this time. */
  readonly nowMs: number
  flag(key: string): FlagDefinition | undefined
  segment(key: string): SegmentDefinition | undefined
}

/** The flags of a scope at one time. Unchanged items are the same objects in each version. */
interface Version<Item> {
  /** Identifies the items, the namespace and the environment. Equal on all nodes. */
  readonly state: string
  /** Keyed by flag. */
  readonly items: ReadonlyMap<string, Item>
}

/** The flags of a scope in the format of another server. */
export interface Translation<Item> extends Version<Item> {
  /** The environment in force. `default` if no flag names the requested one. */
  readonly environment: string
  readonly etag: string
  /** Flags that the format cannot express -> reason. */
  readonly missing: ReadonlyMap<string, string>
  /** A few previous versions, newest first. */
  readonly earlier: readonly Version<Item>[]
}

/** An item, or the reason why there is none, with the flags and segments that it depends on. */
interface Made<Item> {
  readonly item: Item | string
  readonly text: number
  /** Number of scheduled changes that were in force. */
  readonly passed: number
  readonly from: readonly (() => boolean)[]
}

interface Kept<Item> {
  readonly root: string
  readonly making: Promise<Translation<Item>>
  /** undefined until it is complete. */
  readonly translation?: Translation<Item>
  readonly made: WeakMap<Flag, Made<Item>>
}

/** Maximum cached scopes. The SDKs of one mesh use few namespaces and environments. */
const scopesMax = 20

/**
 * Translates flags to the format of another server, once per version for all clients. Translates only changed flags
 * again, and nothing before the first request.
 */
export class TranslationCache<Item> {
  readonly #format: SdkTranslator<Item>
  readonly #catalog: Catalog
  readonly #current: () => string
  readonly #kept = new Map<string, Kept<Item>>()

  /** `current` identifies the current answers of the node. */
  constructor(format: SdkTranslator<Item>, catalog: Catalog, current: () => string) {
    this.#format = format
    this.#catalog = catalog
    this.#current = current
  }

  of(asked: Scope): Promise<Translation<Item>> {
    const { scope, name } = this.#resolve(asked)
    const root = this.#current()
    const held = this.#kept.get(name)
    if (held?.root === root) return held.making
    if (!held && this.#kept.size >= scopesMax) this.#kept.clear()
    const made = held?.made ?? new WeakMap()
    const making = this.#make(scope, made, held?.making)
    const entry = { root, making, made }
    this.#kept.set(name, entry)
    return making.then((translation) => {
      if (this.#kept.get(name) === entry) this.#kept.set(name, { ...entry, translation })
      return translation
    })
  }

  /** Returns why SDKs do not receive this version of a flag, which need not be stored. `definitions` has the others. */
  reasonAgainst(flag: FlagDefinition, environment: string, definitions: Existing): string | undefined {
    const { namespace } = flag
    const { item } = this.#itemOf(flag as Flag, { namespace, environment }, new WeakMap(), definitions)
    if (typeof item === 'string') return item
    const parent = this.#format.parentsOf(item).find((key) => {
      const found = definitions.flag(namespace, key)
      return found && this.reasonAgainst(found, environment, definitions) !== undefined
    })
    return parent === undefined ? undefined : this.#reasonAgainstChild(parent)
  }

  #reasonAgainstChild(parent: string): string {
    return `it depends on "${parent}", which the format of ${this.#format.server} does not support`
  }

  /** The server whose SDKs use the format. */
  get server(): string {
    return this.#format.server
  }

  /** Returns the translation synchronously if it is complete. */
  known(asked: Scope): Translation<Item> | undefined {
    const held = this.#kept.get(this.#resolve(asked).name)
    return held?.root === this.#current() ? held.translation : undefined
  }

  #resolve({ namespace, environment: asked }: Scope): { readonly scope: Scope; readonly name: string } {
    const environment = this.#catalog.ruleset.environment(namespace, asked)
    return { scope: { namespace, environment }, name: `${namespace}|${environment}` }
  }

  async #make(
    scope: Scope,
    made: WeakMap<Flag, Made<Item>>,
    before: Promise<Translation<Item>> | undefined,
  ): Promise<Translation<Item>> {
    const items = new Map<string, Item>()
    const missing = new Map<string, string>()
    const { namespace, environment } = scope
    const { ruleset } = this.#catalog
    // Before the first pause, because later changes belong to the next version.
    const segments = ruleset.segments(namespace).map(({ key, version }) => `${key} ${version}`)
    const inputs = [namespace, environment, ...segments]
    let allText = 0
    await forEachYielding(ruleset.flags(namespace), (flag) => {
      const { item, text, passed } = allText > translatedTextMax ? tooMuch : this.#itemOf(flag, scope, made)
      inputs.push(`${flag.key} ${flag.version} ${passed}`)
      allText += text
      if (typeof item === 'string') missing.set(flag.key, item)
      else items.set(flag.key, item)
    })
    this.#omitChildren(items, missing)
    // A failed version does not prevent later ones.
    const last = await before?.catch(() => undefined)
    const state = hash('sha256', inputs.join('\n'), 'base64url').slice(0, 22)
    if (last?.state === state) return last
    const earlier = last ? [{ state: last.state, items: last.items }, ...last.earlier] : []
    return {
      state,
      environment,
      etag: weakEtagOf(state),
      items,
      missing,
      earlier: earlier.slice(0, translationsKeptMax),
    }
  }

  /** Omits flags whose parent is missing. SDKs would otherwise turn them off for all users without a message. */
  #omitChildren(items: Map<string, Item>, missing: Map<string, string>): void {
    const { parentsOf } = this.#format
    const children = new Map<string, string[]>()
    for (const [key, item] of items) {
      for (const parent of parentsOf(item)) {
        const siblings = children.get(parent)
        if (siblings) siblings.push(key)
        else children.set(parent, [key])
      }
    }
    // The loop includes the entries that it adds.
    for (const parent of missing.keys()) {
      for (const child of children.get(parent) ?? []) {
        if (!items.delete(child)) continue
        missing.set(child, this.#reasonAgainstChild(parent))
      }
    }
  }

  #itemOf(
    flag: Flag,
    scope: Scope,
    made: WeakMap<Flag, Made<Item>>,
    definitions: Existing = this.#catalog.ruleset,
  ): Made<Item> {
    const held = made.get(flag)
    if (held?.from.every((isSame) => isSame())) return held
    const { ruleset } = this.#catalog
    const from: (() => boolean)[] = []
    const noting =
      <T>(look: (key: string) => T) =>
      (key: string): T => {
        const found = look(key)
        from.push(() => look(key) === found)
        return found
      }
    const issueOf = noting((key) => ruleset.find(scope.namespace, scope.environment, key)?.fault)
    const issue = this.#format.omitsInvalid && issueOf(flag.key)
    const nowMs = nodeTime.wallMs()
    const instants = scheduledInstants(flag)
    const next = instants.find(({ atMs }) => atMs > nowMs)
    if (next) from.push(() => nodeTime.wallMs() < next.atMs)
    const source = {
      nowMs,
      flag: noting((key) => definitions.flag(scope.namespace, key)),
      segment: noting((key) => definitions.segment(scope.namespace, key)),
    }
    const item = issue ? `it is invalid: ${issue}` : this.#format.translate(flag, scope, source)
    const passed = next ? instants.indexOf(next) : instants.length
    const one = { item, text: typeof item === 'string' ? 0 : this.#format.textIn(item), passed, from }
    made.set(flag, one)
    return one
  }
}

const tooMuch: Made<never> = { item: 'the previous flags contain too much text', text: 0, passed: 0, from: [] }

/** The format in which the SDKs of another server fetch flags. */
export interface SdkFormat<Item = unknown> extends SdkTranslator<Item> {
  readonly name: Exclude<DocumentFormat, 'flags'>
  /** The algorithms of rollouts that it can express, the more common one first. */
  readonly algorithms: readonly RolloutAlgorithm[]
}

/** The flags in the formats of other servers, which all routes share. */
export interface Translations {
  /** In alphabetical order. */
  readonly formats: readonly SdkFormat[]
  in<Item>(format: SdkTranslator<Item>): TranslationCache<Item>
}
