import { countLost, hasSameBuckets } from '../authoring/edits/arrange-weights.ts'
import { parseInstant } from '../evaluation/compile/time/instant.ts'
import { lacksUserId } from '../evaluation/model/catch-all.ts'
import type {
  Condition,
  FlagDefinition,
  Overrides,
  Rollout,
  Rule,
  Serve,
  Targeting,
  Weight,
} from '../evaluation/model/model.ts'
import { bucketsCount } from '../evaluation/model/names.ts'
import { resolveWeights } from '../evaluation/model/served.ts'
import { sameJson } from '../evaluation/model/values/same-json.ts'
import { assembleSegment, expandSegment } from './assemble-segment.ts'
import type { ExportSource } from './export-source.ts'
import { allOf, always, anyOf, never } from './join-conditions.ts'
import { overrideCases, overrideLevels } from './override-cases.ts'

/** Returns why a format cannot express the flag with this targeting, or undefined if it can. */
type FindProblem = (targeting: Targeting) => string | undefined

/** After this many, the rest of a flag counts as unsupported. This bounds the work, even for circular segments. */
const problemsMax = 100

/** The usable part of a segment is copied into each flag, which would be too costly with longer lists. */
const copiedUsersMax = 1_000

/** Returns the variation that means "without the feature". Flags from flagd and GO Feature Flag do not name one. */
export function findFallback({ variations, offVariation, fallthrough, rules }: FlagDefinition): string | undefined {
  const names = Object.keys(variations)
  const off = names.find((name) => variations[name] === false) ?? names.find((name) => name === 'off')
  const usual = rules?.find((rule) => sameJson(rule.if, lacksUserId))?.serve ?? fallthrough
  return offVariation ?? off ?? (usual && 'variation' in usual ? usual.variation : undefined)
}

/**
 * Returns targeting that a format can express, in which every user gets either the right variation or `fallback`. It
 * tries each part of the flag on its own, so it needs no knowledge of the format. `flag` has no environments.
 */
export function approximateFlag(
  flag: FlagDefinition,
  fallback: string,
  source: ExportSource,
  findProblem: FindProblem,
): { readonly targeting: Targeting; readonly problems: readonly string[] } {
  const approximation = new Approximation(flag, fallback, source, findProblem)
  return { targeting: approximation.run(), problems: [...new Set(approximation.problems)] }
}

class Approximation {
  readonly problems: string[] = []
  readonly #flag: FlagDefinition
  readonly #source: ExportSource
  readonly #findProblem: FindProblem
  readonly #off: { readonly variation: string }
  /** Any other variation, for trying out conditions. */
  readonly #on: Serve

  constructor(flag: FlagDefinition, fallback: string, source: ExportSource, findProblem: FindProblem) {
    this.#flag = flag
    this.#source = source
    this.#findProblem = findProblem
    this.#off = { variation: fallback }
    this.#on = { variation: Object.keys(flag.variations).find((name) => name !== fallback) ?? fallback }
  }

  run(): Targeting {
    const { prerequisites, overrides, rules = [], fallthrough = this.#off } = this.#flag
    if (prerequisites?.length && !this.#supports({ prerequisites })) return { fallthrough: this.#off }
    const keepsOverrides = !overrides || this.#supports({ overrides })
    const cases = keepsOverrides ? rules : [...this.#convertOverrides(overrides), ...rules]
    const last = this.#narrowServe(fallthrough)
    let narrowed: readonly Rule[] = []
    for (const rule of cases.toReversed())
      narrowed = [...this.#narrowRule(rule, [...narrowed.map(({ serve }) => serve), last]), ...narrowed]
    let targeting: Targeting = {
      prerequisites,
      ...(keepsOverrides && { overrides }),
      rules: narrowed,
      fallthrough: last,
    }
    // Rules that work alone can still conflict, or exceed a limit together. The first ones matter most.
    for (let count = narrowed.length; !this.#translates(targeting); count = Math.ceil(count * 0.75) - 1) {
      if (count < 0) return { fallthrough: this.#off }
      targeting = { ...targeting, rules: narrowed.slice(0, count), fallthrough: this.#off }
    }
    return targeting
  }

  /** If a list attribute names targets with different variations, its order decides, which rules cannot express. */
  #convertOverrides(overrides: Overrides): readonly Rule[] {
    const conflicts = overrideLevels(overrides).flatMap(({ attribute, valuesOf }) => {
      const { [this.#off.variation]: _, ...served } = valuesOf
      const tests = Object.values(served).map((values): Condition => ({ attribute, op: 'in', values }))
      return tests.slice(1).map((test, i) => ({ if: allOf([test, anyOf(tests.slice(0, i + 1))]), serve: this.#off }))
    })
    return [...conflicts, ...overrideCases(overrides, this.#off.variation)]
  }

  /** `later` is what the remaining rules and the default rule serve. */
  #narrowRule(rule: Rule, later: readonly Serve[]): readonly Rule[] {
    if (this.#supports({ rules: [rule] })) return [rule]
    const serve = this.#narrowServe(rule.serve)
    const createRule = (bound: Bound, served: Serve): Rule[] => {
      const condition = this.#bound(rule.if, bound)
      return condition === never ? [] : [{ if: condition, serve: served }]
    }
    // The SDK cannot tell whether some users match, so they only get what they would get either way.
    if (later.every((one) => this.#isWithin(one, serve))) return createRule('certain', serve)
    if (later.every((one) => this.#isWithin(serve, one))) return createRule('possible', serve)
    return [...createRule('certain', serve), ...createRule('possible', this.#off)]
  }

  #bound(condition: Condition, bound: Bound): Condition {
    const [serve, fallthrough] = bound === 'certain' ? [this.#on, this.#off] : [this.#off, this.#on]
    const unknown = bound === 'certain' ? never : always
    if (this.#supports({ rules: [{ if: condition, serve }], fallthrough })) return condition
    if (this.problems.length >= problemsMax) return unknown
    if ('all' in condition) {
      const parts = condition.all.map((part) => this.#bound(part, bound)).filter((part) => part !== always)
      return parts.includes(never) ? never : parts.length === 0 ? always : allOf(parts)
    }
    if ('any' in condition) {
      const parts = condition.any.map((part) => this.#bound(part, bound)).filter((part) => part !== never)
      return parts.includes(always) ? always : parts.length === 0 ? never : anyOf(parts)
    }
    if ('not' in condition) {
      const not = this.#bound(condition.not, bound === 'certain' ? 'possible' : 'certain')
      return not === always ? never : not === never ? always : { not }
    }
    const segment = 'segment' in condition && assembleSegment(condition.segment, this.#source.segment)
    if (!segment || (segment.included?.length ?? 0) + (segment.excluded?.length ?? 0) > copiedUsersMax) return unknown
    return this.#bound(expandSegment(segment), bound)
  }

  #narrowServe(serve: Serve): Serve {
    if (this.#supports({ fallthrough: serve })) return serve
    if (!('rollout' in serve) || (serve.rollout.coverage ?? bucketsCount) < bucketsCount) return this.#off
    const { schedule: _s, curve: _c, ...rollout } = serve.rollout
    const ends = findRampEnds(serve.rollout, this.#source.nowMs)
    const candidates = [...ends, ...ends.map((weights) => roundDown(weights, this.#off.variation))]
      .filter((weights) => ends.every((end) => this.#keepsUsers(weights, end)))
      .map((weights) => ({ rollout: { ...rollout, weights } }))
    return candidates.find((fallthrough) => this.#supports({ fallthrough })) ?? this.#off
  }

  /** True if `narrow` gives each user either the fallback or the same as `wide`. */
  #isWithin(narrow: Serve, wide: Serve): boolean {
    if (sameJson(narrow, this.#off)) return true
    const isConstant = (serve: Serve) => 'variation' in serve || ('rollout' in serve && !serve.rollout.schedule)
    if (!isConstant(narrow) || !isConstant(wide)) return false
    if ('rollout' in wide && !('rollout' in narrow && hasSameBuckets(narrow.rollout, wide.rollout, this.#flag.key)))
      return false
    return this.#keepsUsers(resolveWeights(narrow, this.#source.nowMs), resolveWeights(wide, this.#source.nowMs))
  }

  #keepsUsers(narrow: readonly Weight[], wide: readonly Weight[]): boolean {
    return narrow.every(
      ({ variation }) => variation === this.#off.variation || countLost(variation, narrow, wide) === 0,
    )
  }

  #supports(part: Targeting): boolean {
    return this.problems.length < problemsMax && this.#translates({ fallthrough: this.#on, ...part })
  }

  #translates(targeting: Targeting): boolean {
    const problem = this.#findProblem(targeting)
    if (problem !== undefined) this.problems.push(problem)
    return problem === undefined
  }
}

/** Which users the replacement for an unsupported condition matches. */
type Bound =
  | 'certain' // Only users who match the original.
  | 'possible' // At least those users.

/** Returns the weights at both ends of a running ramp, or the current ones. They hold until the next step. */
function findRampEnds({ weights, schedule = [] }: Rollout, nowMs: number): readonly (readonly Weight[])[] {
  const index = schedule.findLastIndex(({ at }) => (parseInstant(at) ?? Number.POSITIVE_INFINITY) <= nowMs)
  return index < 0 ? [weights] : schedule.slice(index, index + 2).map((step) => step.weights)
}

/** Rounds down to whole percentages, and gives the remainder to `fallback` or, without it, to the last variation. */
function roundDown(weights: readonly Weight[], fallback: string): readonly Weight[] {
  const remainder = weights.reduce((sum, { weight }) => sum + (weight % 100), 0)
  const receiver = weights.find(({ variation }) => variation === fallback) ?? weights.at(-1)
  return weights.map((one) => ({
    ...one,
    weight: Math.round(one.weight - (one.weight % 100) + (one === receiver ? remainder : 0)),
  }))
}
