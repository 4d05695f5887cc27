import { Ajv2020 } from 'ajv/dist/2020.js'
import { expect, test } from 'vitest'
import { FlagsError } from '../../src/base/errors.ts'
import { livePeer, loneNode } from '../support/in-memory/node-view.ts'
import { createNewTestbed, createTestbed } from './testbed.ts'

test('a node that is not ready says why, and lives', async () => {
  const { send, node } = await createTestbed()
  expect((await send('GET', '/health/ready')).json).toEqual({ status: 'ok' })
  node.ready = 'Discovery has not had its chance yet.'
  for (const url of ['/health/ready', '/health', '/api/v1/health']) {
    const response = await send('GET', url)
    expect(response.status).toBe(503)
    expect(response.headers['retry-after']).toBe('1')
    expect(response.json).toMatchObject({ code: 'NOT_READY', detail: node.ready })
  }
  expect((await send('GET', '/health/live')).status).toBe(200)
})

test('a node that cannot store writes stays ready to evaluate, and health says what fails', async () => {
  const { send, node } = await createTestbed()
  node.storage = 'The disk is full.'
  expect((await send('GET', '/health/ready')).status).toBe(200)
  const health = await send('GET', '/health')
  expect(health.status).toBe(503)
  expect(health.json).toMatchObject({ code: 'STORAGE_UNAVAILABLE', detail: 'The disk is full.' })
})

test('the mesh view shows members, ruleset and conflicts', async () => {
  const { send, node, catalog } = await createTestbed()
  const member = livePeer({ name: 'pi-1', root: 'ab', clockOffsetMs: -3 })
  node.members.push(member)
  await send('POST', '/flags', { key: 'a' })
  await send('POST', '/segments', { key: 's' })
  expect((await send('GET', '/mesh')).json).toEqual({
    self: { id: '00000000000000bb', name: 'test', address: '127.0.0.1:7946', url: 'http://127.0.0.1:8080' },
    members: [member],
    ruleset: { root: catalog.root(), flags: 1, segments: 1, faults: 0, tombstones: 0 },
    conflicts: 3,
    isolated: false,
    outdated: [],
    hints: [],
  })
})

test('metrics tell what the node counts, and evaluations by reason', async () => {
  const { send, node } = await createNewTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true })
  await send('GET', '/flags/a/evaluate')
  await send('POST', '/evaluate', { flagKey: 'a' })
  node.storage = 'The disk is full.'
  const { text, headers } = await send('GET', '/metrics')
  expect(headers['content-type']).toContain('text/plain')
  expect(text).toContain('flags_evaluations_total{reason="STATIC"} 2')
  expect(text).toContain('flags_ruleset_flags 1')
  expect(text).toContain('flags_storage_failing 1')
  expect(text).toContain('flags_mesh_seeds_missing 0')
  expect(text).toContain('flags_mesh_hints 0')
  expect(text).toContain('flags_clock_untrusted 0')
  expect(text).toContain('flags_packets_received_total 7')
  expect(text).toContain('flags_http_request_seconds_count{method="POST",route="/flags",status="201"} 1')
  expect((await send('GET', '/metrics')).text).toContain('flags_packets_received_total 7')
})

test('frames of this mesh are taken, anything else on the bulk route is dropped', async () => {
  const { send, frames } = await createTestbed()
  const type = { 'content-type': 'application/octet-stream' }
  const frame = Buffer.from([0xf1, 1, 2, 3])
  expect((await send('POST', '/mesh/bulk', frame, type)).status).toBe(204)
  expect(frames).toEqual([frame])
  for (const bad of [Buffer.from([1, 2, 3]), Buffer.alloc(0), Buffer.alloc(100_000, 0xff)]) {
    expect((await send('POST', '/mesh/bulk', bad, type)).status).toBe(400)
  }
  expect((await send('POST', '/mesh/bulk', Buffer.alloc(4 * 1024 * 1024 + 1, 0xf1), type)).status).toBe(413)
  expect((await send('POST', '/mesh/bulk', frame)).status).toBe(415)
  expect(frames).toHaveLength(1)
})

test('an unexpected error is a 500 without its message, logged with stack and request id', async () => {
  const { send, log } = await createTestbed(
    {},
    {
      node: loneNode({
        notReady: () => {
          throw new TypeError('secret detail')
        },
      }),
    },
  )
  const response = await send('GET', '/health')
  expect(response.status).toBe(500)
  expect(response.text).not.toContain('secret')
  const { requestId } = response.json as { requestId: string }
  expect(log).toContainEqual(
    expect.objectContaining({
      level: 50,
      reqId: requestId,
      err: expect.objectContaining({ stack: expect.stringContaining('secret detail') }),
    }),
  )
})

test('an operating error from below keeps its code and its faults', async () => {
  const faults = [{ path: 'x', message: 'is wrong' }]
  const { send } = await createTestbed(
    {},
    {
      node: loneNode({
        notReady: () => {
          throw new FlagsError('OVERLOADED', 'Too much.', { faults, retryAfterSeconds: 0.2 })
        },
      }),
    },
  )
  const response = await send('GET', '/health')
  expect(response.headers['retry-after']).toBe('1')
  expect(response.json).toMatchObject({ status: 503, code: 'OVERLOADED', detail: 'Too much.', errors: faults })
})

test('editors get a schema for files of flags', async () => {
  const { send } = await createTestbed()
  const response = await send('GET', '/schema/flag.json')
  const isValid = new Ajv2020({ strict: false }).compile(JSON.parse(response.text))
  const flag = { key: 'a', enabled: true, rules: [{ if: { segment: 'beta' }, serve: { variation: 'on' } }] }
  const segment = { key: 'beta', included: ['ann'] }
  for (const file of [flag, segment, [flag], { flags: [flag], segments: [segment] }]) expect(isValid(file)).toBe(true)
  for (const file of [{ key: 'a', enabeld: true }, { flags: [{ key: 'a', enabled: 1 }] }])
    expect(isValid(file)).toBe(false)
})
