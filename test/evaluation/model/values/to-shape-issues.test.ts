import { expect, test } from 'vitest'
import { z } from 'zod'
import { toShapeIssues } from '../../../../src/evaluation/model/values/to-shape-issues.ts'

test.each([
  [z.array(z.string()).min(1), [], 'must have at least 1 item'],
  [z.string().max(3), 'long', 'must have at most 3 characters'],
  [z.number().max(100), 140, 'must be at most 100'],
  [z.number().gt(0), 0, 'must be more than 0'],
])('a value beyond a limit leads to a sentence with the limit', (schema, value, message) => {
  expect(toShapeIssues(schema.safeParse(value).error)).toMatchObject([{ path: '', message }])
})
