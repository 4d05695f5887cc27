import { z } from 'zod'
import { flagPath } from '../api.ts'
import { defineReadingTool, environment, key, namespace } from '../tool.ts'

export const getFlag = defineReadingTool({
  name: 'get_flag',
  title: 'Read a flag',
  description: 'Returns the definition of a flag: variations, rules, percentages and environments.',
  input: z.strictObject({ key, namespace, environment: environment.describe('Return only this environment') }),
  read: ({ key, ...query }, api) => api.request({ method: 'GET', path: flagPath(key), query }),
})
