import { z } from 'zod'
import type { Reason } from '../../../evaluation/model/model.ts'
import { findEnvironment } from '../api.ts'
import { defineReadingTool, environment, key, namespace } from '../tool.ts'

/** How to change the value, by the reason for it. */
const nextSteps: Partial<Record<Reason, string>> = {
  DISABLED: 'The flag is off in this environment. Enable it with change_flag or start_rollout.',
  SPLIT:
    'A percentage decides. The user gets another value with a larger percentage (start_rollout) or with a rule or an override for them (change_flag).',
  TARGETING_MATCH: 'The last step is the rule that decides. Change it, or add an override for the user (change_flag).',
}
const withoutId = 'Send the id of the user as targetingKey. Percentages and lists of users need it.'

const chooseEnvironment =
  'Other environments serve another value (differsIn). Ask again with the environment that the application uses.'

export const explainValue = defineReadingTool({
  name: 'explain_value',
  title: 'Explain a value',
  description:
    'Returns the value that a user gets, and each step that leads to it. Answers why a user does or does not see a feature.',
  input: z.strictObject({
    key,
    context: z.looseObject({}).describe('Attributes, such as {"targetingKey": "user-1", "country": "DE"}'),
    namespace,
    environment,
    at: z.string().optional().describe('An earlier time, such as 2026-12-31T10:00:00Z'),
  }),
  list: 'steps',
  async read({ key, context, ...query }, api) {
    const body = { flagKey: key, context }
    const result = await api.request({ method: 'POST', path: '/evaluate', query: { ...query, explain: 'true' }, body })
    const reason = result.reason as Reason
    const next = 'targetingKey' in context || reason === 'DISABLED' ? nextSteps[reason] : withoutId
    const isAmbiguous =
      query.environment === undefined && Array.isArray(result.differsIn) && result.differsIn.length > 0
    return {
      ...result,
      environment: result.environment ?? (await findEnvironment(api, query)),
      next: isAmbiguous ? chooseEnvironment : next,
    }
  },
})
