import { hash } from 'node:crypto'
import { withSalt } from '../authoring/edits/renamed.ts'
import { translatedTextMax } from '../base/limits.ts'
import { nodeTime } from '../base/node-time.ts'
import type { Scope } from '../base/scope.ts'
import { listScheduledInstants } from '../evaluation/compile/time/scheduled-instants.ts'
import { getEffectiveSettings } from '../evaluation/model/effective-settings.ts'
import { findRenameTarget, resolveCurrentKey } from '../evaluation/model/former-key.ts'
import type { Flag, Segment } from '../evaluation/model/model.ts'
import { collectFlagReferences, collectSegmentReferences, findReachable } from '../evaluation/model/references.ts'
import type { Ruleset } from '../evaluation/ruleset/ruleset.ts'
import { findUsedSegments } from '../formats/export-source.ts'
import { type FlagSize, findOversizedFlags, hasLongLists } from './find-oversized-flags.ts'
import type { SdkTranslator, TranslationSource } from './sdk-format.ts'
import { findChangedKeys, findSorted } from './sorted-lists.ts'
import { type ClosestTranslation, type Mismatch, translateClosest } from './translate-closest.ts'

export type TranslatedRuleset = Pick<Ruleset, 'compileSegments' | 'environment' | 'findFault' | 'flags' | 'segments'>

/** A flag with an equivalent or an approximation in the format. */
export interface Translated<Item> extends FlagSize {
  /** Undefined while the flag is too large to be sent, which frees its memory. */
  item: Item | undefined
  readonly digest: bigint
  readonly mismatch: Mismatch | undefined
}

/** The flags that an update has translated, each with its previous translation if it had one. */
export type Replaced<Item> = Map<string, Translated<Item> | undefined>

/** The name under which flags depend on the keys of all segments. */
const allSegmentKeys = 'segments'
/** The name under which flags depend on which segments the other flags use. */
const segmentUses = 'segment uses'
const noSizes: FlagSize['segments'] = []

/** Returns 128 bits of a hash. The sum of such digests identifies a set. */
export function computeDigest(name: string, text: string): bigint {
  return BigInt(`0x${hash('sha256', `${name}\n${text}`).slice(0, 32)}`)
}

/**
 * The translation of each flag of one scope. An update translates a flag only if it has changed, if a flag or segment
 * that it has read has changed, or if a scheduled step of one of them has passed.
 */
export class TranslatedFlags<Item> {
  /** The result for each flag: its translation, or the reason why there is none. */
  readonly results = new Map<string, Translated<Item> | string>()
  /** The parents of the flags that have some. */
  readonly parents = new Map<string, readonly string[]>()
  readonly #format: SdkTranslator<Item>
  readonly #ruleset: TranslatedRuleset
  readonly #scope: Scope
  /** The definitions of the last update, which reads no later ones during its pauses. */
  #flags: readonly Flag[] = []
  #segments: readonly Segment[] = []
  #segmentKeys: readonly string[] = []
  #usedSegments: ReadonlySet<string> | undefined
  /** The flags that have read a definition, by `flag KEY` or `segment KEY`. Outdated entries only cost time. */
  readonly #dependents = new Map<string, Set<string>>()
  /** The next scheduled change of flags, in wall clock ms. */
  readonly #dueMs = new Map<string, number>()
  #firstDueMs = Number.POSITIVE_INFINITY
  /** Each update checks them again, because their errors come from the ruleset, which can be newer. */
  readonly #invalid = new Set<string>()
  readonly #withLongLists = new Set<string>()
  /** The own characters of all translations. */
  #characters = 0

  constructor(format: SdkTranslator<Item>, ruleset: TranslatedRuleset, scope: Scope) {
    this.#format = format
    this.#ruleset = ruleset
    this.#scope = scope
  }

  /** True if an update would have nothing to do. */
  isCurrent(): boolean {
    const { namespace } = this.#scope
    if (nodeTime.wallMs() >= this.#firstDueMs) return false
    return this.#ruleset.flags(namespace) === this.#flags && this.#ruleset.segments(namespace) === this.#segments
  }

  /** Translates the outdated flags, one per step. Also returns the flags that are too large to be sent. */
  *update(): Generator<undefined, { readonly replaced: Replaced<Item>; readonly oversized: ReadonlySet<string> }> {
    if (this.#format.omitsInvalid) yield* this.#ruleset.compileSegments(this.#scope.namespace)
    const replaced: Replaced<Item> = new Map()
    for (const key of this.#takeOutdated()) {
      replaced.set(key, this.translated(key))
      const made = this.#translate(key)
      // Flags can copy large segments. Which of them fit is known only at the end.
      if (made && this.#characters > translatedTextMax) made.item = undefined
      yield
    }
    const oversized = this.#oversized()
    for (const key of oversized) (this.translated(key) as Translated<Item>).item = undefined
    for (const key of this.#withoutItem.union(new Set(replaced.keys()))) {
      const made = this.translated(key)
      if (!made || made.item !== undefined || oversized.has(key)) continue
      if (!replaced.has(key)) replaced.set(key, made)
      this.#translate(key)
      yield
    }
    this.#withoutItem = oversized
    this.#firstDueMs = this.#dueMs.values().reduce((first, atMs) => Math.min(first, atMs), Number.POSITIVE_INFINITY)
    return { replaced, oversized }
  }

  /** Returns undefined for a flag that is omitted. */
  translated(key: string): Translated<Item> | undefined {
    const result = this.results.get(key)
    return typeof result === 'string' ? undefined : result
  }

  /** The flags that were too large after the last update. */
  #withoutItem: ReadonlySet<string> = new Set()

  #takeOutdated(): ReadonlySet<string> {
    const { namespace } = this.#scope
    const flags = this.#ruleset.flags(namespace)
    const segments = this.#ruleset.segments(namespace)
    const ofFlags = findChangedKeys(this.#flags, flags)
    const ofSegments = findChangedKeys(this.#segments, segments)
    const names = [...ofFlags.map((key) => `flag ${key}`), ...ofSegments.map((key) => `segment ${key}`)]
    if (ofSegments.some((key) => !findSorted(this.#segments, key) || !findSorted(segments, key))) {
      this.#segmentKeys = segments.map(({ key }) => key)
      names.push(allSegmentKeys)
    }
    names.push(segmentUses)
    this.#usedSegments = undefined
    this.#flags = flags
    this.#segments = segments
    const outdated = new Set([...ofFlags, ...this.#invalid])
    for (const name of names) {
      for (const key of this.#dependents.get(name) ?? []) outdated.add(key)
      this.#dependents.delete(name)
    }
    const nowMs = nodeTime.wallMs()
    for (const [key, atMs] of this.#dueMs) if (atMs <= nowMs) outdated.add(key)
    return outdated
  }

  #translate(key: string): Translated<Item> | undefined {
    this.#characters -= this.translated(key)?.own ?? 0
    for (const index of [this.results, this.parents, this.#dueMs, this.#invalid, this.#withLongLists]) index.delete(key)
    const flag = findSorted(this.#flags, key)
    if (!flag) return undefined
    const source = this.#createTrackingSource(key)
    this.#noteSchedule(key, flag, source.nowMs)
    const fault = this.#format.omitsInvalid ? this.#findFault(flag, source) : ''
    if (fault !== '') this.#invalid.add(key)
    const item = fault === '' ? this.#translateFlag(flag, source) : `it is invalid: ${fault}`
    this.results.set(key, typeof item === 'string' ? item : this.#measure(key, item))
    return this.translated(key)
  }

  /**
   * A former key becomes a copy of its flag if the format cannot refer to the variations of another flag, or cannot
   * express that flag under its new key.
   */
  #translateFlag(flag: Flag, source: TranslationSource): ClosestTranslation<Item> | string {
    const current = findRenameTarget(flag) === undefined ? flag.key : resolveCurrentKey(flag.key, source.flag)
    const renamed = current === flag.key ? undefined : (source.flag(current) as Flag)
    const isExact = (one: Flag) => typeof this.#format.translate(one, this.#scope, source) !== 'string'
    const needsCopy = renamed && !(isExact(flag) && isExact(renamed))
    const sent = needsCopy ? { ...withSalt(renamed, current), key: flag.key } : flag
    return translateClosest(this.#format, sent, this.#scope, source)
  }

  #noteSchedule(key: string, flag: Flag, nowMs: number): void {
    const next = listScheduledInstants(flag).find(({ atMs }) => atMs > nowMs)
    if (next) this.#dueMs.set(key, Math.min(next.atMs, this.#dueMs.get(key) ?? next.atMs))
  }

  #measure(key: string, { item, mismatch }: ClosestTranslation<Item>): Translated<Item> {
    const text = this.#format.serialize(item)
    const texts = this.#format.getSegments?.(item)
    const segments = texts?.size ? Array.from(texts, ([name, { length }]) => [name, length] as const) : noSizes
    const own = this.#format.measure?.(item) ?? text.length
    const made = { item, mismatch, own, segments, digest: computeDigest(`flag ${key}`, text) }
    const parents = this.#format.listParents?.(item) ?? []
    if (parents.length > 0) this.parents.set(key, parents)
    if (hasLongLists(made)) this.#withLongLists.add(key)
    this.#characters += made.own
    return made
  }

  #oversized(): ReadonlySet<string> {
    const { documentTextMax } = this.#format
    const mayExceed = documentTextMax !== undefined && this.#withLongLists.size > 0
    if (!mayExceed && this.#characters <= translatedTextMax) return new Set()
    const sizes = [...this.results].flatMap(([key, made]) => (typeof made === 'string' ? [] : [[key, made] as const]))
    return new Set(findOversizedFlags(sizes, documentTextMax))
  }

  /** Returns the definitions, and records which of them the flag reads. */
  #createTrackingSource(dependent: string): TranslationSource {
    const noted = <T>(name: string, found: T): T => {
      this.#dependents.getOrInsertComputed(name, () => new Set()).add(dependent)
      return found
    }
    const nowMs = nodeTime.wallMs()
    return {
      nowMs,
      flag: (key) => {
        const flag = findSorted(this.#flags, key)
        if (flag) this.#noteSchedule(dependent, flag, nowMs)
        return noted(`flag ${key}`, flag)
      },
      segment: (key) => noted(`segment ${key}`, findSorted(this.#segments, key)),
      segmentKeys: () => noted(allSegmentKeys, this.#segmentKeys),
      isSegmentUsed: (key) => {
        this.#usedSegments ??= findUsedSegments(this.#flags, this.#scope.environment, (name) =>
          findSorted(this.#segments, name),
        )
        return noted(segmentUses, this.#usedSegments.has(key))
      },
    }
  }

  /** Returns the error of a flag, or ''. Reads all its references, because each of them can cause one. */
  #findFault(flag: Flag, source: TranslationSource): string {
    const { namespace, environment } = this.#scope
    const segments = new Set<string>()
    findReachable([flag.key], (key) => {
      const found = key === flag.key ? flag : source.flag(key)
      const references = collectFlagReferences(found ? getEffectiveSettings(found, environment).targeting : {})
      for (const segment of references.segments.keys()) segments.add(segment)
      return references.flags.keys()
    })
    findReachable(segments, (key) => {
      const found = source.segment(key)
      return found ? collectSegmentReferences(found).segments.keys() : []
    })
    return this.#ruleset.findFault(namespace, environment, flag.key)
  }
}
