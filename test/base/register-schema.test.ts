import { expect, test } from 'vitest'
import { readRegisterSchema } from '../../src/base/register-schema.ts'

test.each([
  ['{"schema":2,"birth":"","ended":"","data":{}}', 2],
  ['{"schema":12}', 12],
  ['{"birth":"","schema":7}', 7],
  ['{"schema":"2"}', 0],
  ['{"schema":2.5}', 0],
  ['{"schemas":2}', 0],
  ['null', 0],
  ['not JSON', 0],
  ['', 0],
])('%s has schema %d', (value, schema) => {
  expect(readRegisterSchema(new TextEncoder().encode(value))).toBe(schema)
})
