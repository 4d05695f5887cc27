import { hash } from 'node:crypto'
import { translationsKeptMax } from '../base/limits.ts'
import { yieldEvery } from '../base/pauses/yield-every.ts'
import type { Scope } from '../base/scope.ts'
import type { SdkTranslator } from './sdk-format.ts'
import { withValues } from './sorted-lists.ts'
import { reasonAgainstChild } from './translate-closest.ts'
import { computeDigest, type Translated, TranslatedFlags, type TranslatedRuleset } from './translated-flags.ts'
import type { Step, Translation } from './translation.ts'

const tooLarge = 'it is one of the largest flags, and all flags together exceed the limit of the format'

/** A segment that SDKs receive, with the number of flags that need it. */
interface SentSegment {
  text: string
  digest: bigint
  users: number
}

/** What an update has changed so far. `items` and `reasons` have the new values, and undefined for removed keys. */
interface Edits<Item> {
  readonly items: Map<string, Item | undefined>
  readonly reasons: Map<string, string | undefined>
  readonly segmentKeys: Set<string>
  /** The previous items whose text has changed. */
  readonly replaced: Map<string, Item | undefined>
}

/** Keeps the translation of one scope up to date. The work for a change depends on the flags that it affects. */
export class ScopeTranslator<Item> {
  readonly #format: SdkTranslator<Item>
  readonly #scope: Scope
  readonly #flags: TranslatedFlags<Item>
  readonly #segments = new Map<string, SentSegment>()
  /** The flags without an equivalent, with the reasons. Sorted. */
  #inexpressible: ReadonlyMap<string, string> = new Map()
  /** The flags with an equivalent that SDKs do not receive, with the reasons. */
  #withheld: ReadonlyMap<string, string> = new Map()
  /** The sum of the digests of all items and segments that SDKs receive. */
  #digest = 0n
  #last: Translation<Item>
  #isUpdating = false
  #running: Promise<unknown> = Promise.resolve()
  #queued: Promise<Translation<Item>> | undefined
  /** The number of flags that were too large in the last update. */
  oversized = 0

  constructor(format: SdkTranslator<Item>, ruleset: TranslatedRuleset, scope: Scope) {
    this.#format = format
    this.#scope = scope
    this.#flags = new TranslatedFlags(format, ruleset, scope)
    this.#last = { ...this.#identity(), items: new Map(), segments: new Map(), missing: new Map(), steps: [] }
  }

  /** The number of flags in memory. */
  get size(): number {
    return this.#flags.results.size
  }

  /** Returns the translation if it is up to date. */
  known(): Translation<Item> | undefined {
    return !this.#isUpdating && this.#flags.isCurrent() ? this.#last : undefined
  }

  /** Returns a translation with all changes so far. After a failure, this translator always rejects. */
  current(): Promise<Translation<Item>> {
    const known = this.known()
    if (known) return Promise.resolve(known)
    // A running update can lack the last changes, so callers share the next one.
    this.#queued ??= this.#running.then(() => {
      this.#queued = undefined
      const update = yieldEvery(this.#update())
      this.#running = update
      return update
    })
    return this.#queued
  }

  *#update(): Generator<undefined, Translation<Item>> {
    this.#isUpdating = true
    const { replaced, oversized } = yield* this.#flags.update()
    const withheld = this.#withheldFlags(oversized)
    const edits: Edits<Item> = { items: new Map(), reasons: new Map(), segmentKeys: new Set(), replaced: new Map() }
    const changed = (key: string) => withheld.get(key) !== this.#withheld.get(key)
    const others = [...withheld.keys(), ...this.#withheld.keys()].filter(changed)
    for (const key of new Set([...replaced.keys(), ...others])) {
      const before = replaced.has(key) ? replaced.get(key) : this.#flags.translated(key)
      this.#edit(edits, key, this.#last.items.has(key) ? before : undefined, withheld.get(key))
      yield
    }
    this.#withheld = withheld
    this.oversized = oversized.size
    this.#inexpressible = withValues(this.#inexpressible, edits.reasons)
    // Causes come before their dependents.
    const isSame = edits.reasons.size + others.length === 0
    this.#last = this.#next(edits, isSame ? this.#last.missing : new Map([...this.#inexpressible, ...withheld]))
    this.#isUpdating = false
    return this.#last
  }

  /** Adds the flags whose parent is missing. SDKs would otherwise turn them off for all users without a message. */
  #withheldFlags(oversized: ReadonlySet<string>): ReadonlyMap<string, string> {
    const { parents, results } = this.#flags
    const withheld = new Map(Array.from(oversized, (key) => [key, tooLarge]))
    const children = new Map<string, string[]>()
    for (const [child, keys] of parents) for (const key of keys) children.getOrInsert(key, []).push(child)
    const isMissing = (key: string) => withheld.has(key) || typeof results.get(key) === 'string'
    const missing = [...children.keys()].filter(isMissing).sort()
    // The loop includes the entries that it adds.
    for (const parent of missing) {
      for (const child of children.get(parent) ?? []) {
        if (withheld.has(child)) continue
        withheld.set(child, reasonAgainstChild(this.#format, parent))
        missing.push(child)
      }
    }
    return withheld
  }

  /** Replaces what SDKs have of a flag, which is `sent`, with its current result. */
  #edit(edits: Edits<Item>, key: string, sent: Translated<Item> | undefined, withheldFor: string | undefined): void {
    const result = this.#flags.results.get(key)
    const reason = typeof result === 'string' ? result : result?.mismatch?.reason
    const next = withheldFor === undefined ? this.#flags.translated(key) : undefined
    if (reason !== this.#inexpressible.get(key)) edits.reasons.set(key, reason)
    if (sent || next) edits.items.set(key, next?.item)
    if (sent?.digest !== next?.digest) edits.replaced.set(key, this.#last.items.get(key))
    this.#digest += (next?.digest ?? 0n) - (sent?.digest ?? 0n)
    const texts = next?.item === undefined ? undefined : this.#format.getSegments?.(next.item)
    for (const [name, text] of texts ?? []) this.#useSegment(name, text, edits)
    for (const [name] of sent?.segments ?? []) this.#releaseSegment(name, edits)
  }

  #useSegment(name: string, text: string, { segmentKeys }: Edits<Item>): void {
    const segment = this.#segments.getOrInsert(name, { text: '', digest: 0n, users: 0 })
    segment.users++
    if (segment.text === text) return
    const digest = computeDigest(`segment ${name}`, text)
    this.#digest += digest - segment.digest
    Object.assign(segment, { text, digest })
    segmentKeys.add(name)
  }

  #releaseSegment(name: string, { segmentKeys }: Edits<Item>): void {
    const segment = this.#segments.get(name) as SentSegment
    if (--segment.users > 0) return
    this.#digest -= segment.digest
    this.#segments.delete(name)
    segmentKeys.add(name)
  }

  #next({ items, segmentKeys, replaced }: Edits<Item>, missing: Translation<Item>['missing']): Translation<Item> {
    const last = this.#last
    const identity = this.#identity()
    if (identity.state === last.state) return missing === last.missing ? last : { ...last, missing }
    const findSegmentText = (key: string) => this.#segments.get(key)?.text
    const changed = [...segmentKeys].filter((key) => findSegmentText(key) !== last.segments.get(key))
    const step: Step<Item> = {
      from: last.state,
      items: replaced,
      segments: new Map(changed.map((key) => [key, last.segments.get(key)])),
    }
    return {
      ...identity,
      items: withValues(last.items, items),
      segments: withValues(last.segments, new Map(changed.map((key) => [key, findSegmentText(key)]))),
      missing,
      steps: [step, ...last.steps].slice(0, translationsKeptMax),
    }
  }

  #identity(): Pick<Translation<Item>, 'state' | 'environment'> {
    const { namespace, environment } = this.#scope
    const state = hash('sha256', `${namespace}|${environment}|${this.#digest}`, 'base64url').slice(0, 22)
    return { state, environment }
  }
}
