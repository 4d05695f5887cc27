// @module-tag heavy
import { expect, onTestFinished, test, vi } from 'vitest'
import { prepareFlagd } from '../../../src/features/flagd/prepare-flagd.ts'
import { deadlineMs } from '../../conformance/contracts/flagd.ts'
import { adminKey, createGuardedTestbed } from '../../http/access-keys.ts'
import { createTestbed } from '../../http/testbed.ts'

test('flags are translated before a provider of flagd asks for them, also after an import', async () => {
  const { app, as, catalog, node } = await createGuardedTestbed()
  const rules = [{ if: { attribute: 'plan', op: 'in', values: ['pro', 'team'] }, serve: { variation: 'on' } }]
  const flags = Array.from({ length: 5_000 }, (_, index) => ({
    key: `f${index}`,
    fallthrough: { variation: 'on' },
    rules,
  }))
  await as(adminKey, 'POST', '/flags', { key: 'a' })
  node.ready = 'starting'
  /** The status of each request, with the number of flags at that time. */
  const prepared: string[] = []
  const inject = async (request: object) => {
    const response = await app.inject(request)
    prepared.push(`${response.statusCode} for ${catalog.ruleset.flags('default').length}`)
    return response
  }
  const stop = prepareFlagd({ inject } as never, { catalog, adminKey })
  try {
    await vi.waitFor(() => expect(prepared).toContain('503 for 1'), { timeout: 60_000 })
    node.ready = null
    await as(adminKey, 'POST', '/import', { flags })
    await vi.waitFor(() => expect(prepared).toContain('200 for 5001'), { timeout: 60_000 })
    const begunMs = process.cpuUsage().user
    expect((await as(adminKey, 'GET', '/export?format=flagd')).text).toContain('"f4999"')
    expect((process.cpuUsage().user - begunMs) / 1_000).toBeLessThan(deadlineMs)
  } finally {
    stop()
  }
})

test('a node that stops during a translation does not begin the next one', async () => {
  const { catalog, send } = await createTestbed()
  await send('POST', '/flags', { key: 'a' })
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  let translations = 0
  const inject = async () => {
    translations++
    stop()
    return { statusCode: 200 }
  }
  const stop = prepareFlagd({ inject } as never, { catalog, adminKey: undefined })
  await vi.advanceTimersByTimeAsync(60_000)
  expect(translations).toBe(1)
})
