import type { Rule, TimeWindow } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'

/** The id of the rule that serves the off variation outside the weekly hours of a flag. */
const hoursRule = 'weekly-hours'

/** Returns whether a rule only limits a flag to weekly hours. */
export function isHoursRule({ id, if: condition }: Rule): boolean {
  return id === hoursRule && 'not' in condition && 'during' in condition.not
}

/** Returns the hours in which a flag follows its other rules, or undefined if it always does. */
export function findWeeklyHours(rules: readonly Rule[] = []): TimeWindow | undefined {
  const condition = rules.find(({ id }) => id === hoursRule)?.if
  return condition && 'not' in condition && 'during' in condition.not ? condition.not.during : undefined
}

/** Replaces the weekly hours in a list of rules. Their rule comes first, so that it applies to all users. */
export function withWeeklyHours(
  rules: readonly Rule[] = [],
  hours: TimeWindow | undefined,
  offVariation: string,
): readonly Rule[] {
  const others = rules.filter(({ id }) => id !== hoursRule)
  if (!hours) return others
  const rule: Rule = { id: hoursRule, if: { not: { during: hours } }, serve: { variation: offVariation } }
  return rules.some((one) => sameJson(one, rule)) ? rules : [rule, ...others]
}
