import { afterEach, expect, test, vi } from 'vitest'
import { nodeTime } from '../../src/base/node-time.ts'
import { createLogHorizon } from '../../src/catalog/audit-log/log-horizon.ts'
import { rulesRetention } from '../../src/catalog/audit-log/rules-retention.ts'
import { secrets } from '../../src/node/crypto.ts'
import { createNewTestbed } from './testbed.ts'

afterEach(() => void vi.useRealTimers())

const day = (number: number) => new Date(Date.UTC(2031, 0, 1 + number)).toISOString()

test('an export of a day whose entries have expired fails, also if the log is empty or has begun again', async () => {
  vi.setSystemTime(day(0))
  const { send, replica, catalog } = await createNewTestbed()
  const exportAt = (number: number) => send('GET', `/export?at=${day(number)}`)
  await send('POST', '/import', { flags: [{ key: 'pay' }, { key: 'gone' }] })
  vi.setSystemTime(day(2))
  await send('PATCH', '/flags', { pay: { enabled: true }, gone: null })
  vi.setSystemTime(day(100))
  catalog.onForgotten(replica.forgetExpired(rulesRetention(secrets), Date.now()))

  expect(await exportAt(1)).toMatchObject({ status: 404 })
  expect(await exportAt(50)).toMatchObject({ status: 200, json: { flags: [{ key: 'pay', enabled: true }] } })
  await send('POST', '/flags', { key: 'later' })
  expect(await exportAt(1)).toMatchObject({ status: 404 })
  expect(await send('POST', `/evaluate?at=${day(1)}`, { flagKey: 'pay', context: {} })).toMatchObject({ status: 404 })

  // After a restart, the first entry refers to no other, like the first one of a mesh.
  const [entry] = catalog.log.query({ limit: 1 }).entries
  const oldest = () => entry && { ...entry, prev: null }
  const completeSinceMs = createLogHorizon({
    collection: replica,
    oldest,
    limits: {},
    isNearlyFull: () => false,
    now: () => nodeTime.now(),
  })
  expect(completeSinceMs()).toBe(Date.parse(day(10)))
})

test('a flag from before an environment was off there from its creation until its deletion', async () => {
  vi.setSystemTime(day(0))
  const { send } = await createNewTestbed()
  await send('POST', '/flags', { key: 'pay', enabled: true })
  const valuesAt = async (number: number) => {
    const { json } = await send('POST', `/evaluate?environment=qa&at=${day(number)}`, { flagKey: 'pay', context: {} })
    const { text } = await send('GET', `/export?at=${day(number)}`)
    return [(json as { value: boolean }).value, !text.includes('"qa":{"enabled":false}')]
  }
  vi.setSystemTime(day(2))
  await send('PUT', '/environments/qa')
  vi.setSystemTime(day(4))
  expect([await valuesAt(1), await valuesAt(3)].flat()).toEqual([true, true, false, false])
  await send('DELETE', '/environments/qa')
  vi.setSystemTime(day(6))
  expect([await valuesAt(1), await valuesAt(3), await valuesAt(5)].flat()).toEqual([
    true,
    true,
    false,
    false,
    true,
    true,
  ])
})

test('an evaluation of a time before the audit log warns that deleted environments are missing', async () => {
  vi.setSystemTime('2031-01-01T00:00:00Z')
  const { send, catalog, replica } = await createNewTestbed()
  await send('POST', '/flags', { key: 'pay' })
  vi.setSystemTime('2031-06-01T00:00:00Z')
  catalog.onForgotten(replica.forgetExpired(rulesRetention(secrets), Date.now()))
  const warningAt = async (at: string) =>
    (await send('GET', `/flags/pay/audit?user_id=ann&at=${at}`)).headers['flags-warning']
  expect(await warningAt('2031-01-01T12:00:00Z')).toContain('environments that were deleted before are missing')
  expect(await warningAt('2031-05-31T00:00:00Z')).toBeUndefined()
})

test('a flag that was created again after its deletion was forgotten does not count as missing before', async () => {
  vi.setSystemTime(day(0))
  const { send, catalog, replica } = await createNewTestbed()
  await send('POST', '/flags', { key: 'pay', enabled: true })
  vi.setSystemTime(day(2))
  await send('DELETE', '/flags/pay')
  vi.setSystemTime(day(150))
  catalog.onForgotten(replica.forgetExpired(rulesRetention(secrets), Date.now()))
  await send('POST', '/flags', { key: 'pay' })
  const { json } = await send('POST', `/evaluate?at=${day(1)}`, { flagKey: 'pay', context: {} })
  expect(json).toMatchObject({ code: 'NOT_FOUND', detail: expect.stringContaining('does not go back far enough') })
})
