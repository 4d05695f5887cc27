import { expect, test } from 'vitest'
import { createTestbed } from '../../http/testbed.ts'
import { heavy } from '../../support/heavy.ts'
import { createMemoryUsage } from '../../support/in-memory/usage.ts'
import { writeAs } from '../../support/write-as.ts'

test.each([
  ['a number that is none', { a: { yes: 1, no: 0, variants: { red: 'x' } } }],
  ['less than nothing', { a: { yes: -1, no: 0 } }],
  ['no toggles', undefined],
])('a report with %s is rejected', async (_what, toggles) => {
  const { send } = await createTestbed()
  const response = await send('POST', '/api/client/metrics', { bucket: { toggles } })
  expect(response).toMatchObject({
    status: 400,
    json: { errors: [{ path: expect.stringContaining('bucket.toggles') }] },
  })
})

test('a report may name as many features as a node has', heavy, async () => {
  const usage = createMemoryUsage()
  const { send, catalog } = await createTestbed({}, { usage })
  const names = Array.from({ length: 2_000 }, (_, i) => `x${i}`)
  const actor = { id: 'test', name: 'test', from: '' }
  await catalog.importDocument(
    { flags: names.map((key) => ({ key, enabled: true })) },
    'merge',
    'default',
    writeAs(actor),
  )
  const toggles = Object.fromEntries(names.map((name) => [name, { yes: 1, no: 0 }]))
  expect((await send('POST', '/api/client/metrics', { bucket: { toggles } })).status).toBe(202)
  const counted = usage.evaluations.pending({ monotonicMs: performance.now(), wallMs: Date.now() })
  expect(new Set(counted.map(({ cell }) => cell.flag))).toEqual(new Set(names))
})

test('variants count as their variations, and other evaluations as on', async () => {
  const usage = createMemoryUsage()
  const { send } = await createTestbed({}, { usage })
  const color = {
    type: 'string',
    variations: { red: 'r', blue: 'b' },
    enabled: true,
    fallthrough: { variation: 'red' },
  }
  await send('POST', '/flags', { key: 'color', ...color })
  await send('POST', '/flags', { key: 'plain', enabled: true })
  const toggles = { color: { yes: 5, no: 0, variants: { red: 3, blue: 2 } }, plain: { yes: 4, no: 3 } }
  expect((await send('POST', '/api/client/metrics', { bucket: { toggles } })).status).toBe(202)
  const counted = usage.evaluations
    .pending({ monotonicMs: performance.now(), wallMs: Date.now() })
    .filter(({ cell }) => cell.reason !== 'CLIENT')
    .map(({ cell, count }) => `${cell.flag} ${cell.variation} ${count}`)
  expect(counted.sort()).toEqual(['color blue 2', 'color red 3', 'plain off 3', 'plain on 4'])
})

test('the parents of a feature count as used, with the variations that an enabled feature requires', async () => {
  const usage = createMemoryUsage()
  const { send } = await createTestbed({}, { usage })
  const text = { type: 'string', variations: { red: 'r', blue: 'b' }, enabled: true, fallthrough: { variation: 'red' } }
  await send('POST', '/flags', { key: 'grandparent', enabled: true })
  await send('POST', '/flags', {
    key: 'parent',
    ...text,
    prerequisites: [{ flag: 'grandparent', variations: ['on'] }],
  })
  const prerequisites = [{ flag: 'parent', variations: ['red', 'blue'] }]
  await send('POST', '/flags', { key: 'child', enabled: true, prerequisites })
  // It is off, so no SDK evaluates its parents.
  await send('POST', '/flags', { key: 'disabled', enabled: false, prerequisites })
  const toggles = { child: { yes: 5, no: 2 }, disabled: { yes: 0, no: 9 } }
  expect((await send('POST', '/api/client/metrics', { bucket: { toggles } })).status).toBe(202)
  const counted = usage.evaluations
    .pending({ monotonicMs: performance.now(), wallMs: Date.now() })
    .filter(({ cell }) => cell.reason !== 'CLIENT' && /parent/.test(cell.flag))
    .map(({ cell, count }) => `${cell.flag} ${cell.variation} ${count}`)
  expect(counted.sort()).toEqual(['grandparent  2', 'grandparent on 5', 'parent  2', 'parent blue 3', 'parent red 2'])
})
