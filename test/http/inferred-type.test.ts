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

test.each(['PUT /flags/f', 'POST /import', 'POST /import?mode=replace', 'POST /import?threeWay=true'])(
  '%s keeps the stored type while the values are the same',
  async (request) => {
    const [method, path] = request.split(' ') as ['PUT' | 'POST', string]
    const node = await createTestbed()
    const flag = { key: 'f', variations: { a: 1, b: 2 } }
    await node.send('POST', '/flags', { ...flag, type: 'boolean' })
    expect((await node.send(method, path, method === 'PUT' ? flag : { flags: [flag] })).status).toBe(200)
    expect((await node.send('GET', '/flags/f')).json).toMatchObject({ type: 'boolean' })
  },
)
