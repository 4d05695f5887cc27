import type { Condition, Rule } from './model.ts'

/** Matches the contexts that flagd leaves out of a percentage. */
export const lacksUserId: Condition = {
  any: [
    { attribute: 'targetingKey', op: 'notExists' },
    { attribute: 'targetingKey', op: 'eq', values: [''] },
  ],
}

/** True if a rule has no condition, and passes nobody on to the next rule. */
export function isCatchAll({ if: condition, serve }: Rule): boolean {
  const hasCoverage = 'rollout' in serve && serve.rollout.coverage !== undefined
  return 'all' in condition && condition.all.length === 0 && !hasCoverage
}
