// @module-tag heavy
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { expect, onTestFinished, test } from 'vitest'
import { connectSdk, type Mode } from '../../scripts/unleash/sdk.ts'
import type { ApiResponse } from '../../src/schemas/responses.ts'
import { connectServerSdk } from './launchdarkly/server-sdk.ts'
import { type RealNode, startRealNode } from './real-node.ts'

async function startWithFlag(): Promise<RealNode> {
  const node = await startRealNode()
  await expect.poll(async () => (await fetch(`${node.url}/health/ready`)).status).toBe(200)
  await node.call('POST', '/flags', {
    key: 'text',
    type: 'string',
    variations: { x: 'hello', y: 'world' },
    enabled: true,
    fallthrough: { variation: 'x' },
  })
  return node
}

const turnOff = (node: RealNode) => node.call('PATCH', '/flags/text', { enabled: false })

async function clientsOf(node: RealNode): Promise<ApiResponse<'reach'>['clients']> {
  return ((await node.call('GET', '/flags/text/reach')) as ApiResponse<'reach'>).clients
}

const confirmed = { total: 1, confirmed: 1, expected: 0, unknown: 0 }

test('a polling Unleash SDK confirms a change with its next poll', async () => {
  const node = await startWithFlag()
  const sdk = await connectSdk(node.url, { refreshMs: 500 })
  onTestFinished(() => sdk.destroy())
  await turnOff(node)
  expect(await clientsOf(node)).toMatchObject({ total: 1, unknown: 0 })
  await expect.poll(() => clientsOf(node)).toEqual(confirmed)
})

test('a streaming Unleash SDK confirms a change with its next report', async () => {
  const node = await startWithFlag()
  const mode: Mode = { type: 'streaming' }
  const sdk = await connectSdk(node.url, { mode })
  onTestFinished(() => sdk.destroy())
  const changed = new Promise<void>((resolve) => sdk.once('changed', resolve))
  await turnOff(node)
  await changed
  expect(await clientsOf(node)).toMatchObject({ total: 1, unknown: 1 })
  await expect
    .poll(async () => {
      sdk.isEnabled('text', {})
      await sdk.flushMetrics()
      return clientsOf(node)
    })
    .toEqual(confirmed)
})

test('a streaming LaunchDarkly SDK confirms a change with its next events', async () => {
  const node = await startWithFlag()
  const client = await connectServerSdk(`${node.url}/ld`)
  onTestFinished(() => client.close())
  await turnOff(node)
  expect(await clientsOf(node)).toMatchObject({ total: 1, unknown: 1 })
  await expect
    .poll(async () => {
      await client.variation('text', { kind: 'user', key: 'ann' }, null)
      await client.flush()
      return clientsOf(node)
    })
    .toEqual(confirmed)
})

test('an OpenFeature SDK in a page confirms a change when it evaluates again', async () => {
  const node = await startWithFlag()
  const page = fork(new URL('web-client.ts', import.meta.url), [node.url], {
    execArgv: ['--experimental-eventsource', '--disable-warning=UNDICI-ES'],
  })
  onTestFinished(() => void page.kill())
  await once(page, 'message')
  await expect.poll(() => clientsOf(node)).toMatchObject({ total: 1 })
  await turnOff(node)
  await expect.poll(() => clientsOf(node)).toEqual(confirmed)
})
