import { expect, test } from 'vitest'
import { adminKey, createGuardedTestbed } from '../../http/access-keys.ts'
import { createNewTestbed, createTestbed } from '../../http/testbed.ts'

test('probes that were made for Unleash Edge go on', async () => {
  const { send, node } = await createTestbed()
  expect(await send('GET', '/internal-backstage/ready')).toMatchObject({ status: 200, json: { status: 'READY' } })
  node.ready = 'The stored state is being loaded.'
  expect((await send('GET', '/internal-backstage/ready')).status).toBe(503)
  expect(await send('GET', '/internal-backstage/health')).toMatchObject({ status: 200, json: { status: 'OK' } })
})

test('the validation of keys returns the valid ones with their namespaces and environment', async () => {
  const { send, makeKey } = await createGuardedTestbed()
  const server = await makeKey({ role: 'evaluate', environments: ['qa'], namespaces: ['shop', 'app'] })
  const page = await makeKey({ role: 'evaluate', browser: true })
  const unknown = `${server.slice(0, -1)}${server.endsWith('A') ? 'B' : 'A'}`
  const response = await send('POST', '/edge/validate', { tokens: [server, page, page, unknown, '', adminKey] })
  expect(response.json).toEqual({
    tokens: [
      { token: server, type: 'backend', environment: 'qa', projects: ['shop', 'app'] },
      { token: page, type: 'frontend', environment: 'default', projects: ['*'] },
      { token: adminKey, type: 'admin', environment: 'default', projects: ['*'] },
    ],
  })
})

test('the validation of many unknown keys is rate-limited', async () => {
  const { send } = await createNewTestbed({ adminKey })
  const guesses = (round: number) => ({ tokens: Array.from({ length: 100 }, (_, i) => `guess ${round} ${i}`) })
  expect(await send('POST', '/edge/validate', guesses(1))).toMatchObject({ status: 200, json: { tokens: [] } })
  const rejected = await send('POST', '/edge/validate', guesses(2))
  expect(rejected.status).toBe(429)
  expect(Number(rejected.headers['retry-after'])).toBeGreaterThan(0)
  const tooMany = { tokens: Array.from({ length: 101 }, () => 'x') }
  expect((await send('POST', '/edge/validate', tooMany)).status).toBe(400)
  const tooLarge = { tokens: ['x'.repeat(100_000)] }
  expect((await send('POST', '/edge/validate', tooLarge)).status).toBe(413)
})

test('where no keys are in force, every key will do', async () => {
  const { send } = await createTestbed()
  const response = await send('POST', '/edge/validate', { tokens: ['*:production.anything'] })
  expect(response.json).toEqual({
    tokens: [{ token: '*:production.anything', type: 'backend', environment: 'default', projects: ['*'] }],
  })
})
