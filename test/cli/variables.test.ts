import { expect, test } from 'vitest'
import { createMeshToAsk } from './mesh-to-ask.ts'

test('commands read variables like a node: without quotes and carriage returns, and without empty ones', async () => {
  const { run, env, urls } = await createMeshToAsk()
  await run('create', 'f')
  Object.assign(env, {
    FLAGS_URL: `"${urls[0]}"\r`,
    FLAGS_API_KEY: `'${env.FLAGS_API_KEY}'`,
    FLAGS_NAMESPACE: '"default"',
    FLAGS_ENVIRONMENT: '',
    FLAGS_PROFILE: '',
  })
  expect(await run('get', 'f')).toMatchObject({ code: 0, err: '' })
  expect(await run('on', 'f')).toMatchObject({ code: 0, out: 'f is on.\ndefault: On for everyone\n' })
  env.FLAGS_URL = urls[0]?.toUpperCase()
  expect((await run('get', 'f')).code).toBe(0)
})

test('an empty FLAGS_URL counts as missing, and an empty --url is an error', async () => {
  const { run, env } = await createMeshToAsk()
  env.FLAGS_URL = ''
  const { err } = await run('list')
  expect(err).not.toContain('at .')
  expect(await run('list', '--url', '')).toMatchObject({
    code: 1,
    err: expect.stringContaining('"" is not the address of a node'),
  })
})

test('a quote at only one end belongs to the key', async () => {
  const { run, env } = await createMeshToAsk()
  env.FLAGS_API_KEY = `${env.FLAGS_API_KEY}'`
  const { code, err } = await run('list')
  expect(code).toBe(1)
  expect(err).toMatch(/^warning: FLAGS_API_KEY has a quote at only one end, which belongs to the value\n.* is unknown/)
})

test.each([
  ['flags_äbc', 1, 'The API key contains characters other than printable ASCII'],
  ['flags_abc\u201d', 1, 'The API key contains characters other than printable ASCII'],
  ['flags_a bc', 1, 'The API key contains blanks or line breaks'],
])('the API key %s is rejected with the cause, which does not show it', async (key, code, cause) => {
  const { run, env } = await createMeshToAsk()
  env.FLAGS_API_KEY = key
  const outcome = await run('list')
  expect(outcome).toMatchObject({ code, err: expect.stringContaining(cause) })
  expect(outcome.err).not.toContain(key)
})

test('a command in the container of a node uses the port of the node', async () => {
  const { run, env, urls } = await createMeshToAsk()
  Object.assign(env, { FLAGS_URL: undefined, FLAGS_PORT: new URL(urls[0] as string).port })
  expect(await run('create', 'f')).toMatchObject({ code: 0, err: '' })
})
