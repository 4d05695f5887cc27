import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { IdleTimeout } from '../../src/sdk/connection/idle-timeout.ts'
import type { FlagsClient, FlagsClientError } from '../../src/sdk/index.ts'
import { heavy } from '../support/heavy.ts'
import { rulesetOf, scriptedNode, streamOf } from './scripted-node.ts'
import { connect } from './testbed.ts'

const urls = ['http://node']
const greeting = 'retry: 1000\n\n'
const resync = `${greeting}event: resync\ndata: {}\n\n`

// Skips minutes of waiting. The network is a function, and no test measures time.
beforeEach(() => {
  vi.useFakeTimers()
})
afterEach(() => {
  vi.useRealTimers()
})

function errorsOf(client: FlagsClient): FlagsClientError[] {
  const errors: FlagsClientError[] = []
  client.on('error', (error) => errors.push(error))
  return errors
}

test.each([
  ['cut off in the middle', 'MALFORMED', () => new Response('{"format":1,"root":"b","flags":[{"key":"fl')],
  ['of a newer format', 'NEWER_FORMAT', rulesetOf('b', 'new', { format: 2 })],
  ["a proxy's login page", 'MALFORMED', () => new Response('<html>Please log in</html>')],
  ['without the variations of a flag', 'MALFORMED', rulesetOf('b', 'new', { flags: [{ key: 'flag' }] })],
])('a ruleset that is %s changes nothing, is reported, and is requested again', async (_what, code, damaged) => {
  const { fetch } = scriptedNode({
    ruleset: [rulesetOf('a', 'old'), damaged, damaged, rulesetOf('b', 'new')],
    stream: [streamOf(resync), streamOf(greeting)],
  })
  const client = await connect({ urls, fetch })
  const errors = errorsOf(client)
  await vi.advanceTimersByTimeAsync(100)
  expect(client.getValue('flag')).toBe('old')
  expect(errors).toMatchObject([{ code }])
  await vi.advanceTimersByTimeAsync(10_000)
  expect(client.getValue('flag')).toBe('new')
  expect(errors.length).toBe(1)
  expect(client.status).toMatchObject({ state: 'ready', error: undefined })
})

test('a stream with an event of 70 MB is given up, and the node is asked now and then instead', heavy, async () => {
  const { fetch, asked } = scriptedNode({
    ruleset: [rulesetOf('a', 'old'), rulesetOf('b', 'new')],
    stream: [streamOf(greeting, `event: change\ndata: ${'x'.repeat(70_000_000)}`)],
  })
  const client = await connect({ urls, fetch })
  const errors = errorsOf(client)
  await vi.advanceTimersByTimeAsync(60_000)
  expect(errors).toMatchObject([{ code: 'TOO_LARGE' }])
  expect(client.getValue('flag')).toBe('new')
  expect(asked.filter(({ path }) => path === '/stream').length).toBe(1)
  expect(asked.filter(({ path }) => path === '/ruleset').length).toBeGreaterThan(2)
})

test('a stream that never brings anything is given up after 5 s, and the node is asked now and then instead', async () => {
  const { fetch, asked } = scriptedNode({
    ruleset: [rulesetOf('a', 'old'), rulesetOf('b', 'new')],
    stream: [streamOf()],
  })
  const client = await connect({ urls, fetch })
  await vi.advanceTimersByTimeAsync(6_000)
  expect(client.getValue('flag')).toBe('new')
  expect(client.status.state).toBe('ready')
  await vi.advanceTimersByTimeAsync(4 * 60_000)
  expect(asked.filter(({ path }) => path === '/stream').length).toBeLessThan(7)
  expect(asked.length).toBeLessThan(25)
})

test('a program that was held up reads what came meanwhile, and blames no node', heavy, async () => {
  vi.useRealTimers()
  const idleTimeout = new IdleTimeout(new AbortController().signal)
  idleTimeout.wait(10)
  for (const endMs = performance.now() + 600; performance.now() < endMs; );
  await new Promise((resolve) => setTimeout(resolve))
  expect(idleTimeout.expired).toBe(false)
  await expect.poll(() => idleTimeout.expired).toBe(true)
})

test('a silent stream is reopened', async () => {
  const { fetch, asked } = scriptedNode({ ruleset: [rulesetOf('a', 'old')], stream: [streamOf(greeting)] })
  await connect({ urls, fetch })
  await vi.advanceTimersByTimeAsync(50_000)
  expect(asked.filter(({ path }) => path === '/stream').length).toBe(2)
})

test.each([429, 503])('a node that answers %i is left alone for as long as it asks', async (status) => {
  const busy = () => new Response('{}', { status, headers: { 'retry-after': '120' } })
  const { fetch, asked } = scriptedNode({ ruleset: [busy, rulesetOf('a', 'old')], stream: [streamOf(greeting)] })
  const connecting = connect({ urls, fetch })
  await vi.advanceTimersByTimeAsync(5_000)
  const client = await connecting
  const errors = errorsOf(client)
  await vi.advanceTimersByTimeAsync(110_000)
  expect(errors).toMatchObject([{ code: 'BUSY', retryAfterMs: 120_000 }])
  expect(asked.length).toBe(1)
  await vi.advanceTimersByTimeAsync(10_000)
  expect(client.getValue('flag')).toBe('old')
})

test('a rejected key is retried with backoff, and reported once', async () => {
  const rejected = () => Response.json({ detail: 'This key is not known.' }, { status: 401 })
  const { fetch, asked } = scriptedNode({ ruleset: [rejected] })
  const client = await connect({ urls, fetch })
  const errors = errorsOf(client)
  await vi.advanceTimersByTimeAsync(60 * 60_000)
  expect(errors).toMatchObject([{ code: 'REFUSED', message: expect.stringContaining('This key is not known.') }])
  expect(asked.length).toBeLessThan(30)
})

test('programs in JavaScript can set urls to null if they have a bootstrap', async () => {
  const bootstrap = { format: 1, root: 'x', namespace: 'default', environment: 'default', flags: [], segments: [] }
  const client = await connect({ urls: null as unknown as undefined, bootstrap })
  expect(client.keys()).toEqual([])
})
