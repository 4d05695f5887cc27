import type { CompiledFlag, FlagSource } from '../../evaluation/compile/compiled-flag.ts'
import { SegmentTests } from '../../evaluation/compile/conditions/segment-tests.ts'
import { ScheduleQueue } from '../../evaluation/compile/time/schedule-queue.ts'
import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type { Targeting } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { isOlder } from '../../evaluation/model/version-order.ts'
import { EnvironmentRules } from '../../evaluation/ruleset/environment-rules.ts'
import { forceVariation } from './overrides.ts'
import { isChange, type RulesetDocument, type VersionedFlag, type VersionedSegment } from './ruleset-document.ts'

/**
 * A client's ruleset. It compiles each definition on first use, with the same code as the nodes. The required libraries
 * must already be loaded (load-libraries.ts).
 */
export class LocalRuleset {
  readonly #flags = new Map<string, SentFlag>()
  readonly #segments = new Map<string, VersionedSegment>()
  readonly #tests: SegmentTests
  readonly #rules: EnvironmentRules
  readonly #scheduleQueue = new ScheduleQueue()
  readonly #environment: string
  readonly #nowMs: () => number
  #overrides: ReadonlyMap<string, string> = new Map()

  /** `nowMs` is the clock for schedules. */
  constructor(environment: string, nowMs: () => number = Date.now) {
    this.#environment = environment
    this.#nowMs = nowMs
    this.#tests = new SegmentTests((key) => {
      const segment = this.#segments.get(key)
      return segment && { register: { live: true, broken: '' }, segment }
    })
    this.#rules = new EnvironmentRules(environment, {
      flag: (key) => this.#findFlag(key),
      keys: () => this.keys(),
      segment: (key) => this.#segments.get(key),
      segmentTest: (key) => this.#tests.find(key),
      segmentsBehind: (keys) => this.#tests.behind(keys),
    })
  }

  find(key: string): CompiledFlag | undefined {
    return this.#rules.find(key)
  }

  /** Returns the settings of a flag in the environment of the client. */
  targeting(key: string): Targeting | undefined {
    const flag = this.#flags.get(key)?.definition
    return flag && getEffectiveSettings(flag, this.#environment).targeting
  }

  /** Serves these variations, by flag key, for every context. Ignores unknown flags and variations. */
  force(overrides: ReadonlyMap<string, string> = new Map()): void {
    this.#overrides = overrides
    this.recompile()
  }

  isForced(key: string): boolean {
    const variation = this.#overrides.get(key)
    return variation !== undefined && Object.hasOwn(this.#flags.get(key)?.definition.variations ?? {}, variation)
  }

  #findFlag(key: string): SentFlag | undefined {
    const flag = this.#flags.get(key)
    if (!flag || !this.isForced(key)) return flag
    return toSentFlag(forceVariation(flag.definition, this.#overrides.get(key) ?? ''))
  }

  /** Sorted. */
  keys(): string[] {
    return [...this.#flags.keys()].sort()
  }

  /**
   * Applies a whole ruleset or a change. Returns the flags whose values may have changed. Includes flags that only
   * refer to a changed one if they have been evaluated.
   */
  take(document: RulesetDocument): string[] {
    const removed = isChange(document) ? document.removed : this.#absentFrom(document)
    const changed = new Set<string>()
    for (const key of removed.flags) if (this.#flags.delete(key)) this.#flagChanged(key, changed)
    for (const flag of document.flags) {
      const held = this.#flags.get(flag.key)?.definition ?? { version: document.ahead }
      if (isKnown(held, flag, document.ahead !== undefined)) continue
      this.#flags.set(flag.key, toSentFlag(flag))
      this.#flagChanged(flag.key, changed)
    }
    for (const key of removed.segments) if (this.#segments.delete(key)) this.#segmentChanged(key, changed)
    for (const segment of document.segments ?? []) {
      if (isKnown(this.#segments.get(segment.key), segment, document.ahead !== undefined)) continue
      this.#segments.set(segment.key, segment)
      this.#segmentChanged(segment.key, changed)
    }
    return [...changed]
  }

  /** Milliseconds until the next call of `elapse`. undefined if no flag has a schedule. */
  get waitMs(): number | undefined {
    return this.#scheduleQueue.waitMs(this.#nowMs())
  }

  /** Applies scheduled changes. Returns the flags whose values may have changed, as `take` does. */
  elapse(): string[] {
    const changed = new Set<string>()
    for (const { name } of this.#scheduleQueue.take(this.#nowMs())) {
      if (name.startsWith(flagName(''))) this.#flagChanged(name.slice(flagName('').length), changed)
      else this.#segmentChanged(name.slice(segmentName('').length), changed)
    }
    return [...changed]
  }

  /** Compiles everything again, after libraries were missing. Returns all flags. */
  recompile(): string[] {
    const changed = new Set<string>()
    for (const key of this.#segments.keys()) this.#segmentChanged(key, changed)
    for (const key of this.#flags.keys()) this.#flagChanged(key, changed)
    return [...changed]
  }

  /** Returns definitions that `take` accepts in another process. */
  definitions(): Pick<RulesetDocument, 'flags' | 'segments'> {
    return {
      flags: [...this.#flags.values()].map(({ definition }) => definition),
      segments: [...this.#segments.values()],
    }
  }

  #absentFrom({ flags, segments = [] }: RulesetDocument) {
    const flagKeys = new Set(flags.map(({ key }) => key))
    const segmentKeys = new Set(segments.map(({ key }) => key))
    return {
      flags: [...this.#flags.keys()].filter((key) => !flagKeys.has(key)),
      segments: [...this.#segments.keys()].filter((key) => !segmentKeys.has(key)),
    }
  }

  #flagChanged(key: string, changed: Set<string>): void {
    changed.add(key)
    this.#scheduleQueue.set(flagName(key), this.#flags.get(key)?.definition, this.#nowMs())
    for (const user of this.#rules.flagChanged(key)) changed.add(user)
  }

  #segmentChanged(key: string, changed: Set<string>): void {
    this.#tests.changed(key)
    this.#scheduleQueue.set(segmentName(key), this.#segments.get(key), this.#nowMs())
    for (const user of this.#rules.segmentChanged(key)) changed.add(user)
  }
}

const flagName = (key: string) => `flag ${key}`
const segmentName = (key: string) => `segment ${key}`

interface Versioned {
  readonly version?: string
}

/**
 * True if a definition changes nothing. Compares the content, because nodes of version 0.1.0 can send different content
 * with the same version. A client that is ahead of its node keeps its newer versions.
 */
function isKnown(held: Versioned | undefined, sent: Versioned, isAhead: boolean): boolean {
  if (held === undefined) return false
  return (isAhead && isOlder(sent.version ?? '', held.version ?? '')) || sameJson(held, sent)
}

interface SentFlag extends FlagSource {
  readonly definition: VersionedFlag
}

function toSentFlag(definition: VersionedFlag): SentFlag {
  return { definition, version: definition.version ?? '', explainUnusable: () => '', notice: '' }
}
