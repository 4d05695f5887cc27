import { expect, onTestFinished, test, vi } from 'vitest'
import { type ErrorCode, FlagsError } from '../../../src/base/errors.ts'
import type { CatalogCore } from '../../../src/catalog/catalog.ts'
import { type AutomationDeps, automateRollouts } from '../../../src/features/releases/automation.ts'
import { createMemoryCatalog } from '../../support/in-memory/catalog.ts'
import { writeAs } from '../../support/write-as.ts'

/** Starts guards, of which one has found that a flag must be turned off. */
function startFired(catalog: Pick<CatalogCore, 'flags'>, flag: object) {
  const outcomes = { n: 1_000, x: 100 }
  const report = { event: 'error', against: 'off', variation: 'on', served: outcomes, control: outcomes }
  const fired = { ...report, evidence: 100, needed: 20, fires: true, ...{ ['then' as string]: 'off' } }
  const logger = { warn: vi.fn(), info: vi.fn(), error: vi.fn() }
  const guards = automateRollouts({
    isStarting: () => false,
    peersMissNodes: async () => false,
    catalog,
    outcomes: {
      tracker: { guards: () => [fired], guardSample: () => undefined },
      publish: () => {},
      inForce: () => ({
        guarded: [{ flag, environment: 'default', id: 'a' }],
        bandits: [],
        waiting: [],
        ids: new Set(['a']),
      }),
    },
    metrics: { judge: () => [] },
    releases: { judge: () => [] },
    rank: () => 0,
    outOfReach: () => 0,
    now: () => ({ monotonicMs: performance.now(), wallMs: Date.now() }),
    nodeName: 'a',
    logger,
  } as unknown as AutomationDeps)
  onTestFinished(() => guards.stop())
  guards.start()
  return logger
}

const deadline = { timeout: 60_000 }

test('a guard that cannot store its change logs the reason and tries again', async () => {
  const { catalog, replica } = createMemoryCatalog()
  const actor = { id: 'k', name: 'k', from: '127.0.0.1' }
  const { value: flag } = await catalog.flags.create('default', { key: 'risky', enabled: true }, writeAs(actor))
  replica.failWrites('the disk is full')
  const logger = startFired(catalog, flag)
  const err = expect.objectContaining({ code: 'STORAGE_UNAVAILABLE' })
  const fields = expect.objectContaining({ err, flag: 'risky' })
  await vi.waitFor(() => expect(logger.error).toHaveBeenCalledWith(fields, 'failed to change a rollout'), deadline)
  replica.failWrites(null)
  await vi.waitFor(() => expect(catalog.flags.get('default', 'risky')?.enabled).toBe(false), deadline)
})

test('a guard logs an error, unless another node or a user has changed the flag', async () => {
  const loggerFor = (code: ErrorCode) => {
    const write = () => Promise.reject(new FlagsError(code, 'rejected'))
    return startFired({ write, ruleset: { namespaces: () => [] } } as unknown as CatalogCore, {
      namespace: 'default',
      key: 'risky',
      version: '1',
    })
  }
  const [changed, full] = [loggerFor('VERSION_MISMATCH'), loggerFor('RULESET_TOO_LARGE')]
  const newer = 'rollout not changed, because the flag has a newer version'
  await vi.waitFor(() => expect(changed.info).toHaveBeenCalledWith(expect.anything(), newer), deadline)
  await vi.waitFor(
    () => expect(full.error).toHaveBeenCalledWith(expect.anything(), 'failed to change a rollout'),
    deadline,
  )
})

test('a release that a guard has stopped stays off against an import, and resumes at its percentage', async () => {
  const { catalog } = createMemoryCatalog()
  const options = writeAs({ id: 'k', name: 'k', from: '127.0.0.1' })
  const split = (on: number) => [
    { variation: 'on', weight: on },
    { variation: 'off', weight: 10_000 - on },
  ]
  const rollout = { weights: split(3_000), schedule: [{ at: '2099-01-01T00:00:00Z', weights: split(10_000) }] }
  const file = { key: 'risky', enabled: true, fallthrough: { rollout } }
  startFired(catalog, (await catalog.flags.create('default', file, options)).value)
  await vi.waitFor(() => expect(catalog.flags.get('default', 'risky')?.enabled).toBe(false), deadline)
  await catalog.importDocument({ flags: [file] }, 'merge', 'default', options)
  expect(catalog.flags.get('default', 'risky')?.enabled).toBe(false)
  const { value } = await catalog.flags.patch('default', 'risky', { enabled: true }, options)
  expect([value.enabled, value.fallthrough]).toEqual([true, { rollout: { weights: split(3_000) } }])
})
