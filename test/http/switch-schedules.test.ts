import { expect, test } from 'vitest'
import { createTestbed } from './testbed.ts'

const at = '2099-01-01T00:00:00Z'

test.each([
  [true, { enabled: true }, ['SCHEDULE_KEPT']],
  [true, { enabled: true, switchSchedule: null }, []],
  [true, { enabled: false }, []],
  [false, { enabled: false, rolloutPercentage: 50 }, ['SCHEDULE_CANCELED']],
  [false, { rolloutPercentage: 50 }, []],
])('before a scheduled toggle of enabled: %s, the patch %j warns with %j', async (enabled, patch, codes) => {
  const { send } = await createTestbed()
  const qa = { enabled, switchSchedule: [{ at, enabled: !enabled }] }
  for (const key of ['single', 'batched']) await send('POST', '/flags', { key, environments: { qa } })
  const single = await send('PATCH', '/flags/single?environment=qa', patch)
  const batched = await send('PATCH', '/flags?environment=qa', { batched: patch })
  for (const { status, json } of [single, batched]) {
    expect(status).toBe(200)
    expect((json as { warnings?: object[] }).warnings ?? []).toMatchObject(
      codes.map((code) => ({ code, message: expect.stringContaining(at) })),
    )
  }
})
