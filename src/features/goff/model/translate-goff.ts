import type { Warning } from '../../../authoring/warnings/warning.ts'
import type { InputIssue } from '../../../base/errors.ts'
import { isObject } from '../../../base/is-object.ts'
import { conditionsMax } from '../../../base/limits.ts'
import { parseInstant } from '../../../evaluation/compile/time/instant.ts'
import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import type { Condition, Json, Rule, Serve } from '../../../evaluation/model/model.ts'
import { findCommonType } from '../../../evaluation/model/values/typed-values.ts'
import { joinPath, withoutUndefined } from '../../../evaluation/model/values/well-formed.ts'
import { allOf, always } from '../../../formats/join-conditions.ts'
import { readVendor, type Translated, type TranslatedDocument } from '../../../formats/read-vendor.ts'
import { type GoffFlag, type GoffRule, goffDocument } from './goff-document.ts'
import { parseQuery } from './goff-query.ts'
import { type GoffSpan, type GoffState, listSpans } from './goff-schedule.ts'
import { isSplit, translateServe } from './goff-serve.ts'
import { QueryError } from './goff-tokens.ts'

/**
 * Translates a file of GO Feature Flag. Every context gets the same variation as there, except that a flag at 0%
 * is also off for contexts without a key.
 *
 * | GO Feature Flag | here |
 * |---|---|
 * | `variations` | `variations` |
 * | `disable` | `enabled`. There is no off variation, so a disabled flag returns the caller's default. |
 * | `targeting` | `rules`. Queries become conditions, with an operator `goff:…` if there is no equivalent. |
 * | `percentage` | a rollout with the algorithm `goff` |
 * | `progressiveRollout` | a rollout with a linear schedule |
 * | `defaultRule` | `fallthrough`, or the last rule if some contexts get the caller's default |
 * | `experimentation`, `scheduledRollout` | conditions on the time, see `GoffSpan` |
 * | `bucketingKey` | `bucketBy`, and a first rule that returns the caller's default for contexts without that key |
 * | `metadata`, `version` | `metadata`, a tag |
 *
 * Throws FlagsError MALFORMED with the path of each issue.
 */
export function translateGoff(body: unknown): TranslatedDocument {
  const { $schema: _, ...flagsOnly } = isObject(body) ? body : {}
  const warnings: Warning[] = []
  const document = readVendor(goffDocument, isObject(body) ? flagsOnly : body, {
    kind: 'a file of GO Feature Flag: {KEY: {"variations", "defaultRule", …}}',
    warnings,
  })
  const faults: InputIssue[] = []
  const flags = Object.entries(document).map(([key, flag]) => translateFlag(key, flag, faults))
  return {
    flags,
    segments: [],
    faults,
    warnings,
    coverage: { environments: [defaultEnvironment], properties: ['metadata', 'tags'], lacksOffVariation: true },
  }
}

function translateFlag(key: string, flag: GoffFlag, issues: InputIssue[]): Translated {
  const origin = joinPath('', key)
  const translation = new FlagTranslation(flag, origin, issues)
  const { rules, fallthrough } = translation.targeting()
  const { metadata = {} } = flag
  const variations = translation.variations()
  const definition = withoutUndefined({
    key,
    type: findCommonType(Object.values(variations)) ?? 'json',
    metadata: Object.keys(metadata).length > 0 ? metadata : undefined,
    tags: flag.version === undefined || flag.version === null ? undefined : [`version:${flag.version}`],
    variations,
    enabled: !(flag.disable && !flag.scheduledRollout?.length),
    rules: rules.length > 0 ? rules : undefined,
    fallthrough,
  })
  return { origin, definition }
}

/** The time of an evaluation: as in GO Feature Flag, the value in the context, or else the clock. */
const clock = 'gofeatureflag.currentDateTime'
const isBefore = (date: string): Condition => ({ attribute: clock, op: 'unleash:DATE_BEFORE', values: [date] })
const isAfter = (date: string): Condition => ({ attribute: clock, op: 'unleash:DATE_AFTER', values: [date] })
const callersDefault: Serve = { jsonLogic: null }

/** Maximum steps in the schedule of a flag. Each step repeats the rules of the flag. */
const stepsMax = 100

class FlagTranslation {
  readonly #flag: GoffFlag
  readonly #origin: string
  readonly #issues: InputIssue[]
  readonly #reported = new Set<string>()

  constructor(flag: GoffFlag, origin: string, issues: InputIssue[]) {
    this.#flag = flag
    this.#origin = origin
    this.#issues = issues
  }

  /** Includes the variations of the schedule steps. A step can add variations, but cannot change their values. */
  variations(): Record<string, Json> {
    const variations = { ...this.#flag.variations }
    for (const [index, step] of (this.#flag.scheduledRollout ?? []).entries()) {
      for (const [name, value] of Object.entries(step.variations ?? {})) {
        const known = Object.hasOwn(variations, name) ? variations[name] : value
        if (JSON.stringify(known) !== JSON.stringify(value))
          this.#issue(`.scheduledRollout[${index}].variations`, `gives "${name}" another value: use a new name`)
        variations[name] = known as Json
      }
    }
    return variations
  }

  targeting(): { readonly rules: readonly Rule[]; readonly fallthrough?: Serve } {
    const { targeting, scheduledRollout } = this.#flag
    const steps = scheduledRollout?.length ?? 0
    if (steps > stepsMax || (steps + 1) * (targeting?.length ?? 0) > conditionsMax) {
      this.#issue(
        '.scheduledRollout',
        `is too long: each of its steps repeats all rules, of which there may be ${conditionsMax}`,
      )
      return { rules: [] }
    }
    const [first, ...later] = listSpans(this.#flag, (date) => this.#toMs(date)) as [GoffSpan, ...GoffSpan[]]
    const { rules, last } = this.#spanRules(first)
    const isPlain = later.length === 0 && last !== undefined && 'all' in last.if && last.if.all.length === 0
    // If the default rule applies to all other contexts, it becomes the fallthrough.
    // The guard passes its contexts on to the fallthrough, and only a percentage has no value for them.
    const isGuarded = rules.some(({ serve }) => serve === callersDefault)
    if (isPlain && (!isGuarded || ('rollout' in last.serve && !last.serve.rollout.schedule)))
      return { rules, fallthrough: last.serve }
    const others = later
      .flatMap((span) => this.#spanRules(span))
      .flatMap((span) => [...span.rules, ...toList(span.last)])
    return { rules: [...rules, ...toList(last), ...others] }
  }

  /** Returns the rules of one time span. The default rule is the last of them. */
  #spanRules(span: GoffSpan): { readonly rules: readonly Rule[]; readonly last?: Rule } {
    const { state } = span
    // Without a schedule, `enabled` is false, and the rules stay for later.
    if (state.disable && this.#flag.scheduledRollout?.length) return { rules: [] }
    const within = this.#translateWindow(span)
    const guard = this.#buildMissingKeyRule(state)
    const rules: Rule[] = guard ? [{ ...guard, if: together([...within, guard.if]) }] : []
    for (const [index, rule] of state.rules.entries()) {
      if (rule.disable) continue
      const path = `.targeting[${index}]`
      const serve = this.#translateServe(rule, path)
      const condition = this.#translateCondition(rule, path)
      const described = rule.name ? { description: rule.name } : {}
      if (serve) rules.push({ ...described, if: together([...within, condition]), serve })
    }
    const serve = this.#translateServe(state.defaultRule, '.defaultRule')
    return serve ? { rules, last: { if: together(within), serve } } : { rules }
  }

  #translateWindow({ from, until, state }: GoffSpan): Condition[] {
    const { start, end } = state.experimentation
    for (const date of [start, end]) if (date) this.#toMs(date)
    return [
      ...(from ? [{ not: isBefore(from) }] : []),
      ...(until ? [isBefore(until)] : []),
      ...(start ? [{ not: isBefore(start) }] : []),
      ...(end ? [{ not: isAfter(end) }] : []),
    ]
  }

  /**
   * Returns a first rule for contexts without the bucketing key. A flag with a rollout or a bucketing key has no value
   * for them, regardless of the rules that match. At 0% they get `false`, because the caller's default may be `true`.
   */
  #buildMissingKeyRule({ rules, defaultRule }: GoffState): Rule | undefined {
    const { bucketingKey, scheduledRollout } = this.#flag
    const steps = (scheduledRollout ?? []).flatMap(({ targeting }) => targeting ?? [])
    const hashes = [...rules, defaultRule, ...steps].some(isSplit)
    // If all rules are rollouts, they already return the caller's default without a subject.
    const needless = hashes && [...rules.filter(({ disable }) => !disable), defaultRule].every(isSplit)
    const off = this.#offVariationAtZero(defaultRule)
    if (!bucketingKey && off === undefined && (!hashes || needless)) return undefined
    const attribute = bucketingKey || 'targetingKey'
    const noText: Condition = { not: { attribute, op: 'typeIs', values: ['string'] } }
    const condition: Condition = hashes ? { any: [noText, { attribute, op: 'flagd:in', values: [''] }] } : noText
    if (off !== undefined) return { description: `Off without ${attribute}`, if: condition, serve: { variation: off } }
    return { description: `Without ${attribute} the caller's default`, if: condition, serve: callersDefault }
  }

  /** Returns the variation if the rule's percentages serve `false` to everyone. */
  #offVariationAtZero({ percentage, progressiveRollout }: GoffRule): string | undefined {
    const served = Object.entries(percentage ?? {}).flatMap(([name, share]) => (share > 0 ? name : []))
    return !progressiveRollout && served.every((name) => this.#flag.variations[name] === false) ? served[0] : undefined
  }

  #translateServe(rule: GoffRule, path: string): Serve | undefined {
    const served = translateServe(rule, this.#flag.bucketingKey || undefined, (date) => this.#toMs(date))
    if ('serve' in served) return served.serve
    this.#issue(path + served.within, served.message)
    return undefined
  }

  #translateCondition({ query }: GoffRule, path: string): Condition {
    try {
      return parseQuery(query ?? '')
    } catch (error) {
      if (!(error instanceof QueryError)) throw error
      this.#issue(`${path}.query`, error.message)
      return always
    }
  }

  #toMs(date: string): number {
    const ms = parseInstant(date)
    if (ms === undefined)
      this.#issue('', `has an invalid date: "${date.slice(0, 40)}" must be like 2026-01-31T12:00:00Z`)
    return ms ?? 0
  }

  /** Reports each issue once, because each step of a schedule reads the rules again. */
  #issue(within: string, message: string): void {
    const issue = { path: this.#origin + within, message }
    const text = `${issue.path} ${message}`
    if (!this.#reported.has(text)) this.#issues.push(issue)
    this.#reported.add(text)
  }
}

/** Joins conditions without nesting. */
function together(conditions: readonly Condition[]): Condition {
  return allOf(conditions.flatMap((condition) => ('all' in condition ? condition.all : [condition])))
}

function toList<Item>(item: Item | undefined): Item[] {
  return item === undefined ? [] : [item]
}
