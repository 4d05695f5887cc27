import { expect, test } from 'vitest'
import { createTestbed } from './testbed.ts'

test.each([
  [1, 2, 'number'],
  ['a', 'b', 'string'],
  [{}, [], 'json'],
  [1, 'b', 'json'],
  [true, 'false', 'boolean'],
])('a flag with %j and %j gets the type %s', async (a, b, type) => {
  const node = await createTestbed()
  expect((await node.send('POST', '/flags', { key: 'f', variations: { a, b } })).json).toMatchObject({ type })
})
