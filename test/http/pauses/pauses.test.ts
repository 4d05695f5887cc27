// @module-tag heavy

import fc from 'fast-check'
import { expect, onTestFinished, test, vi } from 'vitest'
import { pageEntriesMax } from '../../../src/base/limits.ts'
import { runAtOnce } from '../../../src/base/pauses/steps.ts'
import { inputCount } from '../../support/input-count.ts'
import { createNewTestbed, type Testbed } from '../testbed.ts'
import { type Client, interleave, type Request, type Response } from './interleave.ts'

const numRuns = inputCount()

const needs = (flag: string) => ({ prerequisites: [{ flag, variations: ['on'] }] })
const uses = (segment: string) => ({ rules: [{ id: 'members', if: { segment }, serve: { variation: 'on' } }] })
const stored = {
  segments: [{ key: 'staff' }, { key: 'testers' }],
  flags: [
    ...['a', 'c', 'e', 'other', 'shared'].map((key) => ({ key })),
    { key: 'b', ...needs('c') },
    { key: 'd', ...needs('a') },
    // Only large responses count against a budget.
    {
      key: 'large',
      type: 'string',
      variations: { text: 'x'.repeat(60_000) },
      offVariation: 'text',
      fallthrough: { variation: 'text' },
    },
    {
      key: 'larger',
      type: 'string',
      variations: { text: 'y'.repeat(61_000) },
      offVariation: 'text',
      fallthrough: { variation: 'text' },
    },
  ],
}

const importOf = (size: number): Request => {
  const added = Array.from({ length: size }, (_, i) => ({ key: `new-${i}`, ...uses('testers') }))
  return ['POST', '/import?keepUnset=true', { flags: [{ key: 'shared', description: 'imported' }, ...added] }]
}
const override: Request = ['PATCH', '/flags/shared', { overrides: { targetingKey: { 'user-1': 'on' } } }]

/** Each write is valid alone, but conflicts with the other one of its group, or with the import. */
const writes: readonly Request[][] = [
  [
    ['PATCH', '/flags/e', uses('staff')],
    ['DELETE', '/segments/staff'],
  ],
  [
    ['PATCH', '/flags/a', needs('b')],
    ['PATCH', '/flags/c', needs('d')],
  ],
  [
    ['POST', '/import', { flags: [{ key: 'a', ...needs('b') }] }],
    ['POST', '/import', { flags: [{ key: 'c', ...needs('d') }] }],
  ],
  [
    ['POST', '/flags', { key: 'f', ...needs('e') }],
    ['DELETE', '/flags/e'],
  ],
  [['DELETE', '/segments/testers']],
  [override],
]
const missingVersion = { 'flags-min-version': `other=${'f'.repeat(32)}` }
const eventStream = { accept: 'text/event-stream' }
const reads: readonly Request[] = [
  ['GET', '/ruleset'],
  [
    'POST',
    '/evaluate/batch',
    { requests: Array.from({ length: pageEntriesMax + 20 }, (_, i) => ({ flagKey: `new-${i}` })) },
  ],
  ['GET', '/export'],
  ['GET', '/export?format=flagd'],
  ['GET', '/api/client/features'],
  ['GET', '/ld/sdk/latest-all'],
  ['POST', '/ofrep/v1/evaluate/flags', { context: { targetingKey: 'user-1' } }],
]
const streams: readonly Request[] = [
  ['GET', '/stream', undefined, eventStream],
  ['GET', '/stream', undefined, { ...eventStream, ...missingVersion }],
  ['GET', '/stream', undefined, { accept: 'text/event-stream;schema=3;protocol=2' }],
  ['GET', '/flag-stream'],
  ['POST', '/stream/results', { context: { targetingKey: 'user-1' } }],
  ['GET', '/api/client/streaming'],
  ['GET', '/ld/all'],
  ['GET', `/ld/meval/${Buffer.from('{"key":"user-1"}').toString('base64url')}`],
]

/** An import, whose entries can exceed a page of the audit log, and other clients at any of its pauses. */
const scenario = fc.constantFrom(3, 4, 5, 6, 7, 8, 9, pageEntriesMax + 20).chain((size) => {
  const pauses = 16 * (size + 2)
  const startsAt = fc.noBias(fc.nat(pauses))
  const leavesAfter = fc.nat(8)
  const mayLeaveAfter = fc.option(leavesAfter, { nil: undefined, freq: 2 })
  const writers = fc
    .tuple(fc.constantFrom(...writes), startsAt, fc.nat(3), mayLeaveAfter)
    .map(([group, at, gap, leavesAfter]) =>
      group.map((request, i) => ({ request, startsAt: at + i * gap, leavesAfter })),
    )
  const reader = fc.record({ request: fc.constantFrom(...reads), startsAt, leavesAfter: mayLeaveAfter })
  const follower = fc.record({ request: fc.constantFrom(...streams), startsAt, leavesAfter })
  const editors = Array.from({ length: Math.floor(pauses / 60) }, (_, i): Client => {
    return { request: ['PATCH', '/flags/other', { description: `edit ${i}` }], startsAt: 60 * i }
  })
  const some = <T>(client: fc.Arbitrary<T>) => fc.array(client, { maxLength: 4 })
  return fc
    .tuple(some(writers), some(reader), some(follower))
    .map((others) => ({ size, others: [...others.flat(2), ...editors] as Client[] }))
})

test('writes stay whole and nothing leaks, whichever client writes or leaves during a pause', async () => {
  // The checks for stalled clients would read the fast clock of `interleave`.
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  onTestFinished(() => void vi.useRealTimers())
  const property = fc.asyncProperty(fc.scheduler(), scenario, async (scheduler, { size, others }) => {
    const bed = await createNewTestbed({}, {}, () => undefined)
    try {
      expect(await bed.send('POST', '/import', stored)).toMatchObject({ status: 200 })
      const clients = [{ request: importOf(size), startsAt: 0 }, ...others]
      const responses = await interleave(bed, scheduler, clients)
      // This request waits at least as long as the earlier ones with the same header.
      if (clients.some(({ request }) => request === streams[1]))
        await bed.send('GET', '/flags/other', undefined, missingVersion)
      const faults = [
        ...findWrongResults(bed, size, clients, responses),
        ...(await findLeaks(bed)),
        ...(responses[0]?.status === 200 ? await findPartialHistory(bed, size) : []),
      ]
      expect(faults).toEqual([])
    } finally {
      await bed.app.close()
    }
  })
  await fc.assert(property, { numRuns, endOnFailure: true })
})

const countImported = (text: string) => new Set(text.match(/"new-\d+"/g)).size

function* findWrongResults({ catalog, log }: Testbed, size: number, clients: Client[], responses: Response[]) {
  for (const { key, fault } of catalog.ruleset.all('default', 'default')) if (fault) yield `${key} is invalid: ${fault}`
  for (const { level, msg } of log) if (Number(level) >= 50) yield `the log has an error: ${msg}`
  const imported = countImported(JSON.stringify(runAtOnce(catalog.exportDocument())))
  const expected = catalog.segments.get('default', 'testers') ? [200, size] : [422, 0]
  if (responses[0]?.status !== expected[0] || imported !== expected[1])
    yield `the import returned ${responses[0]?.status} and stored ${imported} flags`
  for (const [index, { request, leavesAfter }] of clients.entries()) {
    const { status = 0, text = '' } = responses[index] ?? {}
    const isRead = reads.includes(request)
    const isExpected = isRead ? status === 200 : [200, 201, 204, 404, 409, 422].includes(status)
    if (!isExpected && (status > 0 || leavesAfter === undefined)) yield `${request[1]} returned ${status}`
    if (isRead && countImported(text) % size > 0) yield `${request[1]} has a part of the import`
    if (request === override && status > 0 && !catalog.flags.get('default', 'shared')?.overrides)
      yield 'the override is lost'
  }
}

async function findLeaks({ app, send }: Testbed): Promise<string[]> {
  const { text } = await send('GET', '/metrics')
  const gauges = text.match(/^(flags_http_budget_used|flags_streams)\b.*/gm) ?? ['no gauges']
  const streamClients = [...app.clients.groups()].filter(([, , pollsEveryMs]) => pollsEveryMs === 0)
  return [...gauges.filter((line) => !line.endsWith(' 0')), ...streamClients.map(() => 'receipts wait for a stream')]
}

async function findPartialHistory({ catalog, send }: Testbed, size: number): Promise<string[]> {
  const { at, version } = catalog.flags.history('default', `new-${size >> 1}`)[0]!
  const count = async (query = '') => countImported((await send('GET', `/export${query}`)).text)
  const faults: string[] = []
  const earlier = new Date(Date.parse(at) - 1).toISOString()
  if ((await count(`?at=${earlier}`)) > 0 || (await count(`?at=${at}`)) < size)
    faults.push('a past export has a part of the import')
  await send('POST', '/undo', { version })
  if ((await count()) > 0) faults.push('the undo has left flags')
  return faults
}
