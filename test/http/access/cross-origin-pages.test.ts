import { expect, test } from 'vitest'
import { invalidOriginStatus } from '../../conformance/contracts/model-context-protocol.ts'
import { heavy } from '../../support/heavy.ts'
import { adminKey, createGuardedTestbed } from '../access-keys.ts'
import { createTestbed } from '../testbed.ts'

const message = { jsonrpc: '2.0', id: 1, method: 'tools/list' }
const accept = 'application/json, text/event-stream'

test('a website cannot use a node without keys, also if its name resolves to the node', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a' })
  const foreign: readonly Record<string, string>[] = [
    { host: 'evil.example:8080', origin: 'http://evil.example:8080' },
    { host: 'evil.example' },
    { host: '127.0.0.1:8080', origin: 'https://evil.example' },
    { host: 'localhost', origin: 'null' },
  ]
  for (const headers of foreign) {
    const statuses = [
      await send('POST', '/mcp', message, { ...headers, accept }),
      await send('GET', '/flags', undefined, headers),
      await send('POST', '/flags', { key: 'b' }, headers),
      await send('DELETE', '/flags/a', undefined, headers),
      await send('GET', '/whoami', undefined, headers),
      await send('GET', '/export', undefined, headers),
      await send('GET', '/api/client/features', undefined, headers),
    ].map(({ status }) => status)
    expect(statuses).toEqual(statuses.map(() => invalidOriginStatus))
  }
})

test('people and programs on the machine or in its network reach the node by any of their names', heavy, async () => {
  const publicUrl = 'https://flags.example.com/flags'
  const { send } = await createTestbed({ publicUrl })
  const known: readonly Record<string, string>[] = [
    { host: '192.168.1.4:8080' },
    { host: '[::1]:8080', origin: 'http://localhost:6274' },
    { host: 'flags:8080', origin: 'http://flags:8080' },
    { host: 'raspberrypi.local' },
    { host: 'host.docker.internal:8080' },
    { host: 'flags.test:8080' },
    { host: 'flags.shop.svc.cluster.local' },
    { host: 'flags.example.com', origin: 'https://flags.example.com' },
    { host: '127.0.0.1:8080', origin: 'https://flags.example.org', 'sec-fetch-site': 'same-origin' },
    { host: '127.0.0.1:8080', origin: 'vscode-webview://extension' },
  ]
  for (const headers of known) {
    expect([headers, (await send('GET', '/flags', undefined, headers)).status]).toEqual([headers, 200])
    expect((await send('POST', '/mcp', message, { ...headers, accept })).status).toBe(200)
  }
})

test('websites can evaluate, and operators of open networks choose any name', async () => {
  const { send } = await createTestbed({ insecure: true })
  await send('POST', '/flags', { key: 'a' })
  const page = { origin: 'https://shop.example', host: 'flags.example' }
  expect((await send('GET', '/flags/a/evaluate', undefined, page)).status).toBe(200)
  expect((await send('POST', '/ofrep/v1/evaluate/flags', { context: {} }, page)).status).toBe(200)
  expect((await send('GET', '/flags', undefined, { host: 'flags.example' })).status).toBe(200)
  expect((await send('GET', '/flags', undefined, page)).status).toBe(403)
})

test('a key is sufficient, because a website does not know it', async () => {
  const { as } = await createGuardedTestbed()
  const headers = { host: 'flags.example', origin: 'https://tools.example' }
  expect((await as(adminKey, 'GET', '/flags', undefined, headers)).status).toBe(200)
})
