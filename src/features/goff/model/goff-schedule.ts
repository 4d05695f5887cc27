import type { GoffExperimentation, GoffFlag, GoffRule } from './goff-document.ts'

/** The settings of a flag that apply during one period. */
export interface GoffState {
  readonly rules: readonly GoffRule[]
  readonly defaultRule: GoffRule
  readonly disable: boolean
  readonly experimentation: GoffExperimentation
}

/** A state and its period in RFC 3339. `from` is inclusive, `until` exclusive. */
export interface GoffSpan {
  readonly from?: string
  readonly until?: string
  readonly state: GoffState
}

type Step = NonNullable<GoffFlag['scheduledRollout']>[number]

/**
 * Returns the states of a flag in chronological order: the initial state, then one per step of its scheduled rollout.
 * `toMs` parses a date.
 */
export function listSpans(flag: GoffFlag, toMs: (date: string) => number): GoffSpan[] {
  const steps = (flag.scheduledRollout ?? [])
    .filter((step) => typeof step.date === 'string')
    .sort((one, other) => toMs(one.date as string) - toMs(other.date as string))
  const dates = [...new Map(steps.map(({ date }) => [toMs(date as string), date as string]))]
  const initial: GoffState = {
    rules: flag.targeting ?? [],
    defaultRule: flag.defaultRule,
    disable: flag.disable ?? false,
    experimentation: flag.experimentation ?? {},
  }
  const starts: readonly (readonly [number, string | undefined])[] = [[Number.NEGATIVE_INFINITY, undefined], ...dates]
  return starts.map(([ms, from], index) => {
    const state = steps.filter((step) => toMs(step.date as string) <= ms).reduce(changed, initial)
    const until = starts[index + 1]?.[1]
    return { ...(from === undefined ? {} : { from }), ...(until === undefined ? {} : { until }), state }
  })
}

function changed(state: GoffState, step: Step): GoffState {
  const { start, end } = step.experimentation ?? {}
  return {
    rules: mergedRules(state.rules, step.targeting ?? []),
    defaultRule: step.defaultRule ? mergedRule(state.defaultRule, step.defaultRule) : state.defaultRule,
    disable: step.disable ?? state.disable,
    experimentation: { start: start ?? state.experimentation.start, end: end ?? state.experimentation.end },
  }
}

/** An update replaces the rule with the same name, or adds a new one. */
function mergedRules(rules: readonly GoffRule[], updates: readonly GoffRule[]): readonly GoffRule[] {
  if (updates.length === 0) return rules
  const byName = new Map(updates.flatMap((update) => (typeof update.name === 'string' ? [[update.name, update]] : [])))
  const names = new Set(rules.map(({ name }) => name ?? ''))
  const merged = rules.map((rule) => {
    const update = byName.get(rule.name ?? '')
    return update ? mergedRule(rule, update) : rule
  })
  return [...merged, ...updates.filter(({ name }) => !(byName.has(name ?? '') && names.has(name ?? '')))]
}

function mergedRule(rule: GoffRule, update: GoffRule): GoffRule {
  return {
    name: rule.name,
    query: update.query ?? rule.query,
    variation: update.variation ?? rule.variation,
    disable: update.disable ?? rule.disable,
    percentage: mergedPercentage(rule.percentage, update.percentage),
    progressiveRollout: update.progressiveRollout
      ? {
          initial: mergedStep(rule.progressiveRollout?.initial, update.progressiveRollout.initial),
          end: mergedStep(rule.progressiveRollout?.end, update.progressiveRollout.end),
        }
      : rule.progressiveRollout,
  }
}

type Progress = NonNullable<GoffRule['progressiveRollout']>['initial']

function mergedStep(step: Progress, update: Progress): Progress {
  return {
    variation: update?.variation ?? step?.variation,
    percentage: update?.percentage ?? step?.percentage,
    date: update?.date ?? step?.date,
  }
}

/** A negative percentage removes the variation. */
function mergedPercentage(percentage: GoffRule['percentage'], update: GoffRule['percentage']): GoffRule['percentage'] {
  if (!update) return percentage
  return Object.fromEntries(Object.entries({ ...percentage, ...update }).filter(([, share]) => share >= 0))
}
