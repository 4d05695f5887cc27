import { expect, onTestFinished, test, vi } from 'vitest'
import { EvaluationCounter } from '../../../src/counters/evaluations/evaluation-counter.ts'
import type { RegisterRecord } from '../../../src/crdt/register.ts'
import { makeStamp, noStamp } from '../../../src/crdt/stamp.ts'
import { createNewTestbed, createTestbed } from '../../http/testbed.ts'
import { heavy } from '../../support/heavy.ts'
import { countedElsewhere, createMemoryUsage } from '../../support/in-memory/usage.ts'

const [hourMs, dayMs] = [3_600_000, 86_400_000]

test('the use of a flag is told by variation, environment and hour, with what was asked for a moment ago', async () => {
  const records = countedElsewhere([
    { agoMs: 30 * dayMs, cell: {} },
    { agoMs: 3 * dayMs, cell: { variation: 'off' } },
    { agoMs: 3 * dayMs, cell: { flag: 'other' } },
    { agoMs: 3 * hourMs, cell: { environment: 'qa' } },
  ])
  const { send } = await createTestbed({}, { usage: createMemoryUsage(records) })
  await send('POST', '/flags', { key: 'f', enabled: true })
  await send('GET', '/flags/f/evaluate', undefined, { 'user-agent': 'curl/8.5.0' })
  const { json } = await send('GET', '/flags/f/usage')
  expect(json).toMatchObject({
    key: 'f',
    evaluations: 21,
    counts: [
      { variation: 'on', count: 11 },
      { variation: 'off', count: 10 },
    ],
    clients: ['curl'],
  })
  expect(Date.now() - Date.parse((json as { lastEvaluatedAt: string }).lastEvaluatedAt)).toBeLessThan(60_000)
  expect((await send('GET', '/flags/f/usage?by=environment')).json).toMatchObject({
    counts: [
      { environment: 'default', count: 11 },
      { environment: 'qa', count: 10 },
    ],
  })
  expect((await send('GET', '/flags/f/usage?by=hour&environment=default')).json).toMatchObject({
    evaluations: 11,
    counts: [{ count: 10 }, { count: 1 }],
  })
  expect((await send('GET', '/flags/f/usage?by=hourAndVariation&environment=default')).json).toMatchObject({
    counts: [
      { variation: 'off', count: 10, from: expect.any(String), to: expect.any(String) },
      { variation: 'on', count: 1 },
    ],
  })
  const from = new Date(Date.now() - 60 * dayMs).toISOString()
  expect((await send('GET', `/flags/f/usage?from=${from}`)).json).toMatchObject({ evaluations: 31 })
  expect((await send('GET', `/flags/f/usage?from=${from}&to=${from}`)).status).toBe(422)
  expect((await send('GET', '/flags/none/usage')).status).toBe(404)
})

test('the use of all flags is told by hour, and so are flags that are asked for and not there', async () => {
  const records = countedElsewhere([{ agoMs: 2 * hourMs, cell: {} }])
  const { send } = await createTestbed({}, { usage: createMemoryUsage(records) })
  // One flag is evaluated before it exists and then created, so it is not missing afterwards.
  for (let i = 0; i < 3; i++) await send('POST', '/evaluate', { flagKey: 'f' })
  await send('POST', '/flags', { key: 'f', enabled: true })
  await send('POST', '/evaluate', { flagKey: 'f' })
  for (let i = 0; i < 3; i++) await send('POST', '/evaluate', { flagKey: 'typo' })
  expect((await send('GET', '/usage?hours=3')).json).toMatchObject({
    flags: [{ key: 'f', evaluations: 11, hours: [10, 0, 1] }],
    missing: [{ key: 'typo', environment: 'default', count: 3 }],
  })
})

test('a flag is stale when nobody asks for it, all get the same or its time is over, unless it is permanent, new or about to change', async () => {
  const records = countedElsewhere([
    { agoMs: 45 * dayMs, cell: { flag: 'unused' } },
    { agoMs: 20 * dayMs, cell: { flag: 'mixed' } },
    { agoMs: 10 * dayMs, cell: { flag: 'mixed', variation: 'off' } },
    { agoMs: 9 * dayMs, cell: { flag: 'oneSided' } },
    { agoMs: 9 * dayMs, cell: { flag: 'scheduled' } },
    { agoMs: 9 * dayMs, cell: { flag: 'needsScheduled' } },
    { agoMs: 9 * dayMs, cell: { flag: 'oneSided', variation: 'okhttp', reason: 'CLIENT' } },
  ])
  const { send } = await createTestbed({}, { usage: createMemoryUsage(records) })
  vi.setSystemTime(Date.now() - 60 * dayMs)
  for (const key of ['unused', 'mixed', 'oneSided']) await send('POST', '/flags', { key, enabled: true })
  await send('POST', '/flags', { key: 'brake', lifecycle: 'permanent' })
  const switchSchedule = [{ at: '2099-01-01T00:00:00Z', enabled: false }]
  await send('POST', '/flags', { key: 'scheduled', enabled: true, switchSchedule })
  const prerequisites = [{ flag: 'scheduled', variations: ['on'] }]
  await send('POST', '/flags', { key: 'needsScheduled', enabled: true, prerequisites })
  await send('POST', '/flags', { key: 'user', prerequisites: [{ flag: 'oneSided', variations: ['on'] }] })
  vi.useRealTimers()
  await send('POST', '/flags', { key: 'new' })
  await send('POST', '/flags', { key: 'late', lifecycle: 'temporary', expectedUntil: '2026-01-31T00:00:00Z' })
  const { json } = await send('GET', '/reports/stale')
  const none = { flags: [], segments: [], clients: [] }
  expect(json).toMatchObject({
    days: 30,
    flags: [
      { key: 'late', reasons: ['overdue'], expectedUntil: '2026-01-31T00:00:00Z' },
      {
        key: 'oneSided',
        reasons: ['oneSided'],
        variation: 'on',
        blockedBy: { flags: ['user'], segments: [], clients: ['okhttp'] },
      },
      { key: 'unused', reasons: ['unused'], blockedBy: none },
      { key: 'user', reasons: ['unused'], lastEvaluatedAt: null, blockedBy: none },
    ],
  })
  expect((await send('GET', '/reports/stale?days=90')).json).toMatchObject({ flags: [{ key: 'late' }] })
})

const report = (sequence: number, counts: unknown) => ({ client: 'c1', sequence, counts })
const row = { flag: 'f', variation: 'on', reason: 'SPLIT', count: 5 }

test('what clients evaluate by themselves is counted once, however often they report it', async () => {
  const { send } = await createNewTestbed()
  await send('POST', '/flags', { key: 'f', enabled: true })
  const agent = { 'user-agent': 'flags-mesh-client/0.1.0' }
  const first = await send('POST', '/usage', report(1, [row, { ...row, variation: 'made-up' }]), agent)
  expect(first).toMatchObject({ status: 202, json: { counted: true } })
  expect((await send('POST', '/api/v1/usage', report(1, [row]), agent)).json).toEqual({ counted: false })
  await send('POST', '/usage?environment=qa', report(2, [{ ...row, from: '1970-01-01T00:00:00Z' }]), agent)
  expect((await send('GET', '/flags/f/usage')).json).toMatchObject({
    evaluations: 15,
    counts: [
      { variation: 'on', count: 10 },
      { variation: '', count: 5 },
    ],
    clients: ['flags-mesh-client'],
  })
})

test.each([
  ['a negative count', [row, { ...row, count: -5 }], 'counts[1].count'],
  ['half an evaluation', [{ ...row, count: 0.5 }], 'counts[0].count'],
  ['a count as text', [{ ...row, count: '5' }], 'counts[0].count'],
  ['more than anybody evaluates', [{ ...row, count: 1e12 }], 'counts[0].count'],
  ['a made-up reason', [{ ...row, reason: 'MOOD' }], 'counts[0].reason'],
  ['more rows than a report may have', Array.from({ length: 1_001 }, () => row), 'counts'],
  ['nothing', [], 'counts'],
])('a report with %s is rejected whole, and counts nothing', heavy, async (_, counts, path) => {
  const { send } = await createNewTestbed()
  await send('POST', '/flags', { key: 'f', enabled: true })
  const rejected = await send('POST', '/usage', report(1, counts))
  expect(rejected).toMatchObject({ status: 400, json: { errors: [{ path }] } })
  expect((await send('GET', '/flags/f/usage')).json).toMatchObject({ evaluations: 0, lastEvaluatedAt: null })
  expect((await send('POST', '/usage', report(1, [row]))).json).toEqual({ counted: true })
})

test('flags beyond the limit of counts keep the time of their last evaluation, so that unused ones are found', async () => {
  const nowMs = Date.now()
  const at = (agoMs: number) => ({ monotonicMs: nowMs - agoMs, wallMs: nowMs - agoMs })
  // In a mesh of this size, each node has 2 counts and 6 marks.
  let runs = 0
  const counter = new EvaluationCounter(
    () => `ffffffff0000000${++runs}`,
    nowMs - 89 * dayMs,
    () => 48_000,
  )
  const records = new Map<string, RegisterRecord>()
  const evaluate = (agoMs: number, flags: string) => {
    counter.flush(at(agoMs), false)
    for (const flag of flags)
      for (const environment of ['default', 'qa'])
        counter.add({ namespace: 'default', environment, flag, variation: 'on', reason: 'STATIC' }, 10)
    for (const { key, value } of counter.flush(at(agoMs), false))
      records.set(key, { key, value, seen: noStamp, stamp: makeStamp(nowMs - agoMs, 0, '0'.repeat(16)) })
  }
  evaluate(45 * dayMs, 'abc')
  evaluate(3 * dayMs, 'ab')
  const { send } = await createTestbed({}, { usage: createMemoryUsage(records) })
  vi.setSystemTime(nowMs - 60 * dayMs)
  for (const key of 'abcd') await send('POST', '/flags', { key })
  vi.useRealTimers()
  expect((await send('GET', '/reports/stale')).json).toMatchObject({
    partial: true,
    flags: [
      { key: 'c', reasons: ['unused'], lastEvaluatedAt: expect.any(String) },
      { key: 'd', reasons: ['unused'], lastEvaluatedAt: null },
    ],
  })
  expect((await send('GET', '/flags/b/usage')).json).toMatchObject({
    evaluations: 0,
    lastEvaluatedAt: expect.any(String),
  })
  evaluate(dayMs, 'efghijklmd')
  expect((await send('GET', '/reports/stale')).json).toMatchObject({ partial: true, flags: [] })
})

test('a release that is finished in production and off in staging is stale after 30 and 90 days', async () => {
  // On a running clock, the oldest count would expire when the next minute starts.
  const nowMs = Date.now()
  vi.setSystemTime(nowMs)
  onTestFinished(() => void vi.useRealTimers())
  const records = countedElsewhere([
    { agoMs: 90 * dayMs, cell: { flag: 'pay', environment: 'production' } },
    { agoMs: dayMs, cell: { flag: 'pay', environment: 'production' } },
    { agoMs: dayMs, cell: { flag: 'pay', environment: 'staging', variation: 'off' } },
  ])
  const { send } = await createTestbed({}, { usage: createMemoryUsage(records) })
  vi.setSystemTime(Date.now() - 100 * dayMs)
  await send('POST', '/flags', { key: 'pay', environments: { production: { enabled: true }, staging: {} } })
  vi.setSystemTime(nowMs)
  for (const days of [30, 90])
    expect((await send('GET', `/reports/stale?days=${days}`)).json).toMatchObject({
      flags: [{ key: 'pay', reasons: ['oneSided'], variation: 'on' }],
      finished: [{ key: 'pay', removable: false }],
    })
})
