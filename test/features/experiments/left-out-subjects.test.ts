// @module-tag heavy

import { init } from '@launchdarkly/node-server-sdk'
import { expect, onTestFinished, test } from 'vitest'
import { LeftOutSubjects } from '../../../src/features/experiments/model/left-out-subjects.ts'
import type { HttpSettings } from '../../../src/http/transport/limits.ts'
import { createGuardedTestbed } from '../../http/access-keys.ts'
import { startTestbed } from '../../http/testbed.ts'

const weights = ['on', 'off'].map((variation) => ({ variation, weight: 5_000 }))
/** The linter rejects it as the name of a property. */
const action = 'then'
const rollout = { weights, algorithm: 'launchdarkly', guards: [{ event: 'error', against: 'off', [action]: 'off' }] }

interface Arm {
  readonly n: number
  readonly x: number
}

interface Guards {
  readonly guards: readonly [{ readonly served: Arm; readonly control: Arm }]
  readonly warnings: readonly string[]
}

/** Returns the guards after 60 visitors of a page have come through one proxy. */
async function visitThroughProxy(settings: HttpSettings): Promise<Guards> {
  const { as, makeKey, send } = await createGuardedTestbed(settings, {})
  const admin = await makeKey({ role: 'admin' })
  await as(admin, 'POST', '/flags', { key: 'pay', enabled: true, fallthrough: { rollout } })
  const authorization = await makeKey({ role: 'evaluate', browser: true })
  for (let i = 0; i < 60; i++) {
    const headers = { authorization, 'x-forwarded-for': `203.0.113.${i}` }
    await send('POST', '/ofrep/v1/evaluate/flags/pay', { context: { targetingKey: `user-${i}` } }, headers)
  }
  return (await as(admin, 'GET', '/flags/pay/guards')).json as Guards
}

const subjectsOf = ({ guards: [{ served, control }] }: Guards) => served.n + control.n

test('a guard counts each visitor behind a listed proxy', async () => {
  const report = await visitThroughProxy({ trustedProxies: [{ address: '127.0.0.1', prefixBits: 32 }] })
  expect([subjectsOf(report), report.warnings]).toEqual([60, []])
})

test('a guard that leaves out most visitors names the option for proxies', async () => {
  const { warnings } = await visitThroughProxy({})
  expect(warnings).toEqual([expect.stringMatching(/^3 users count, and at least 57 do not.*--trust-proxy/)])
})

/**
 * Returns the guards after LaunchDarkly's SDK has evaluated for 200 visitors, half of them in Germany, and has reported
 * an error for each one with the flag in a later batch.
 */
async function reportBySdk(settings: object, visitor: object) {
  const { send, url } = await startTestbed({}, {})
  await send('POST', '/flags', { key: 'pay', enabled: true, fallthrough: { rollout }, ...settings })
  const uri = `${url}/ld`
  const logger = { error() {}, warn() {}, info() {}, debug() {} }
  const client = init('any', { baseUri: uri, streamUri: uri, eventsUri: uri, logger, diagnosticOptOut: true })
  onTestFinished(() => client.close())
  await client.waitForInitialization({ timeout: 60 })
  const visitors = Array.from({ length: 200 }, (_, i) => ({
    ...visitor,
    kind: 'user',
    key: `user-${i}`,
    company: `company-${i}`,
    country: i % 2 === 0 ? 'DE' : 'FR',
  }))
  const values = await Promise.all(visitors.map((one) => client.variation('pay', one, false)))
  await client.flush()
  const harmed = visitors.filter((_, i) => values[i])
  for (const one of harmed) client.track('error', one)
  await client.flush()
  return { report: (await send('GET', '/flags/pay/guards')).json as Guards, harmed }
}

const abroad = { attribute: 'country', op: 'neq', values: ['DE'] }

test.each([
  ['anonymous users', { anonymous: true }],
  ['users with private attributes', { _meta: { privateAttributes: ['country'] } }],
])('a guard counts the errors of %s, and no user whom a rule has served', async (_name, visitor) => {
  const { report, harmed } = await reportBySdk({ rules: [{ if: abroad, serve: { variation: 'on' } }] }, visitor)
  const subjects = harmed.filter(({ country }) => country === 'DE').length
  expect(report).toMatchObject({
    guards: [{ served: { n: subjects, x: subjects }, control: { n: 100 - subjects, x: 0 } }],
    warnings: [],
  })
})

test('a guard names the omitted attributes as the cause if it cannot assign events', async () => {
  const fallthrough = { rollout: { ...rollout, bucketBy: 'company' } }
  const { report } = await reportBySdk({ fallthrough }, { anonymous: true })
  expect(report.warnings).toEqual([expect.stringContaining('the SDK omits attributes')])
})

test('other nodes know the subjects that a node has left out, until an hour after the last', () => {
  const [one, other] = [new LeftOutSubjects('1'), new LeftOutSubjects('2')]
  for (const subject of ['a', 'b', 'a']) one.note('guards', 'address', subject, 1_000)
  for (const { key, value } of one.flush({ wallMs: 2_000 })) other.take(key, value)
  expect(one.flush({ wallMs: 3_000 })).toEqual([])
  for (const node of [one, other]) {
    expect([node.of('guards', 'address', 3_000), node.of('guards', 'attributes', 3_000)]).toEqual([2, 0])
    expect(node.of('guards', 'address', 3_601_000)).toBe(0)
  }
})
