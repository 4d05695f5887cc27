import { expect, test } from 'vitest'
import { estimateMemory, fittingRulesetBytes } from '../../src/http/transport/memory.ts'
import { auditLogHints, memoryHints, watchCapacity } from '../../src/node/telemetry/capacity.ts'
import { createMemoryCatalog } from '../support/in-memory/catalog.ts'
import { writeAs } from '../support/write-as.ts'

test('the log warns once before the ruleset is full, and again after it was smaller', async () => {
  const { catalog } = createMemoryCatalog()
  const warnings: unknown[] = []
  const actor = { id: 'anonymous', name: 'test', from: '' }
  const add = (key: string) => catalog.flags.create('default', { key, description: 'x'.repeat(500) }, writeAs(actor))
  await add('first')
  const bytesMax = catalog.ruleset.bytes() * 3
  const logger = { warn: (details: object, message: string) => warnings.push([message, details]) }
  watchCapacity({ ...catalog, rulesetBytesMax: () => bytesMax }, logger as never)
  await add('second')
  expect(warnings).toEqual([])
  await add('third')
  await add('fourth')
  expect(warnings).toEqual([['ruleset is nearly full', { bytes: expect.any(Number), bytesMax }]])
  await catalog.flags.remove('default', 'third', writeAs(actor))
  await catalog.flags.remove('default', 'fourth', writeAs(actor))
  await add('fifth')
  expect(warnings).toHaveLength(2)
})

test.each([
  ['--log-entries-max', { entriesMax: 10, bytesMax: 1e8 }],
  ['--log-mb-max', { entriesMax: 1e5, bytesMax: 5_000 }],
])('the log and a hint warn before the audit log reaches %s', async (option, logLimits) => {
  const { catalog } = createMemoryCatalog({ logLimits })
  const warnings: string[] = []
  watchCapacity(catalog, { warn: (_: object, message: string) => warnings.push(message) } as never)
  for (let i = 0; warnings.length === 0 && i < 100; i++) {
    expect(auditLogHints(catalog.log.size())).toEqual([])
    await catalog.flags.create('default', { key: `f${i}` }, writeAs({ id: 'anonymous', name: 'test', from: '' }))
  }
  expect(warnings).toEqual(['audit log is nearly full'])
  expect(auditLogHints(catalog.log.size())).toEqual([expect.stringMatching(`is [89]\\d % full.*${option}`)])
})

test('a node rejects flags that exceed its memory, and names the memory that a larger ruleset needs', async () => {
  const { catalog } = createMemoryCatalog({ memory: { fittingBytes: 1_000, roomBytes: () => 0 } })
  const flag = { key: 'f', description: 'x'.repeat(1_000) }
  await expect(
    catalog.flags.create('default', flag, writeAs({ id: 'anonymous', name: 'test', from: '' })),
  ).rejects.toMatchObject({ code: 'RULESET_TOO_LARGE', message: expect.stringContaining('give the nodes more memory') })
  const memory = 512 * 2 ** 20
  expect(memoryHints(fittingRulesetBytes(memory), memory)).toEqual([])
  expect(memoryHints(1e8, memory)).toEqual([expect.stringContaining('this node has 512 MB')])
  expect(estimateMemory(1e8)).toBeLessThan(2 * 2 ** 30)
})

test('a node accepts more flags while it has free memory, and they stay editable when it has none', async () => {
  let roomBytes = 100_000
  const { catalog } = createMemoryCatalog({ memory: { fittingBytes: 1_000, roomBytes: () => roomBytes } })
  const options = writeAs({ id: 'anonymous', name: 'test', from: '' })
  const create = (key: string) => catalog.flags.create('default', { key, description: 'x'.repeat(4_000) }, options)
  await create('a')
  expect(catalog.rulesetBytesMax()).toBeGreaterThan(100_000)
  roomBytes = 0
  await expect(create('b')).rejects.toMatchObject({ code: 'RULESET_TOO_LARGE' })
  await catalog.flags.patch('default', 'a', { owner: 'payments', enabled: true }, options)
})
