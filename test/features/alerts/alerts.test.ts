import { expect, test } from 'vitest'
import { alertMessage } from '../../conformance/contracts/prometheus.ts'
import { adminKey } from '../../http/access-keys.ts'
import { createTestbed, type Testbed } from '../../http/testbed.ts'

const admin = { 'x-api-key': adminKey }

async function withAlert(body: object = {}, settings = {}) {
  const bed = await createTestbed({ adminKey, ...settings })
  const flag = {
    key: 'checkout',
    enabled: true,
    fallthrough: { variation: 'on' },
    environments: { production: { enabled: true } },
  }
  await bed.send('POST', '/flags', flag, admin)
  const wanted = {
    name: 'prometheus',
    role: 'alert',
    alert: { flag: 'checkout' },
    environments: ['production'],
    ...body,
  }
  const made = await bed.send('POST', '/keys', wanted, admin)
  const { secret, id } = made.json as { secret: string; id: string }
  return { bed, made, secret, id, url: `/alerts/${secret}` }
}

async function isOn({ send }: Testbed, environment = 'production') {
  const { json } = await send('GET', `/flags/checkout?environment=${environment}`, undefined, admin)
  return (json as { enabled: boolean }).enabled
}

const sns = (message: object) => JSON.stringify({ Type: 'Notification', Message: JSON.stringify(message) })

test.each([
  ['Alertmanager', alertMessage],
  ['Grafana', { state: 'alerting', title: '[Alerting] Errors' }],
  ['Datadog', { title: '[Triggered on {host:web-1}] Errors', event_type: 'query_alert_monitor' }],
  ['CloudWatch', sns({ AlarmName: 'Errors', NewStateValue: 'ALARM', OldStateValue: 'OK' })],
  ['Azure Monitor', { data: { essentials: { monitorCondition: 'Fired' } } }],
  ['a form', 'payload=%7B%22alert_transition%22%3A%22Triggered%22%7D'],
  ['a program without a message', undefined],
])('an alert of %s turns the flag off in its environment only', async (_, message) => {
  const { bed, url } = await withAlert()
  const response = await bed.send(
    'POST',
    url,
    message,
    typeof message === 'string' ? { 'content-type': 'text/plain' } : {},
  )
  expect([response.status, response.json]).toEqual([200, { changed: true }])
  expect([await isOn(bed), await isOn(bed, 'default')]).toEqual([false, true])
})

test.each([
  ['Alertmanager', { status: 'resolved', alerts: [{ status: 'resolved' }] }],
  ['Grafana', { state: 'ok', title: '[OK] Errors' }],
  ['Datadog', { title: '[Recovered on {host:web-1}] Errors', event_type: 'query_alert_monitor' }],
  ['CloudWatch', sns({ AlarmName: 'Errors', NewStateValue: 'OK', OldStateValue: 'ALARM' })],
  ['CloudWatch without data', sns({ NewStateValue: 'INSUFFICIENT_DATA', OldStateValue: 'ALARM' })],
  ['Azure Monitor', { data: { essentials: { monitorCondition: 'Resolved' } } }],
  ['Google Cloud Monitoring', { incident: { state: 'closed' }, version: '1.2' }],
  ['a form', 'payload=%7B%22alert_transition%22%3A%22Recovered%22%7D'],
])('the end of an alert of %s changes nothing', async (_, message) => {
  const { bed, url } = await withAlert()
  const response = await bed.send(
    'POST',
    url,
    message,
    typeof message === 'string' ? { 'content-type': 'text/plain' } : {},
  )
  expect(response).toMatchObject({ status: 200, json: { changed: false } })
  expect(await isOn(bed)).toBe(true)
})

test('the history names the alert, and later alerts change nothing', async () => {
  const { bed, url, id } = await withAlert()
  const responses = await Promise.all(Array.from({ length: 50 }, () => bed.send('POST', url, alertMessage)))
  expect(responses.filter(({ json }) => (json as { changed: boolean }).changed)).toHaveLength(1)
  const { json } = await bed.send('GET', '/flags/checkout/history', undefined, admin)
  const { versions } = json as { versions: object[] }
  expect(versions).toHaveLength(2)
  expect(versions[0]).toMatchObject({ reason: 'Alert: TooManyErrors', actor: { id, name: 'prometheus' } })
})

test('an alert without an environment names those with settings of their own, which it leaves as they are', async () => {
  const { bed, made, url } = await withAlert({ environments: undefined })
  const message = 'production has settings of its own, which the alert does not change: create a key for production too'
  expect(made.json).toMatchObject({ warnings: [{ code: 'ENVIRONMENT_UNCHANGED', message }] })
  await bed.send('POST', url, alertMessage)
  expect([await isOn(bed), await isOn(bed, 'default')]).toEqual([true, false])
  const { json } = await bed.send('GET', '/flags/checkout/history', undefined, admin)
  expect(json).toMatchObject({ versions: [{ reason: 'Alert: TooManyErrors (unchanged in production)' }, {}] })
})

test('an alert can set a rollout back to 0 %', async () => {
  const { bed, url } = await withAlert({ alert: { flag: 'checkout', action: 'back' } })
  await bed.send('POST', '/flags/checkout/rollout', { percentage: 25, environment: 'production' }, admin)
  expect((await bed.send('POST', url, {})).json).toEqual({ changed: true })
  const evaluated = { flagKey: 'checkout', context: { targetingKey: 'ann' } }
  expect(await isOn(bed)).toBe(true)
  expect((await bed.send('POST', '/evaluate?environment=production', evaluated, admin)).json).toMatchObject({
    value: false,
  })
  expect((await bed.send('POST', url, {})).json).toMatchObject({ changed: false })
})

test('an alert turns off a flag whose changes need approval, and whose schedule would turn it on again', async () => {
  const { bed, url } = await withAlert()
  const switchSchedule = [{ at: '2999-01-01T00:00:00Z', enabled: true }]
  await bed.send('PATCH', '/flags/checkout?environment=production', { enabled: true, switchSchedule }, admin)
  await bed.send('PUT', '/protections/production', { approvals: 1 }, admin)
  expect((await bed.send('POST', url, {})).json).toEqual({ changed: true })
  const { json } = await bed.send('GET', '/flags/checkout?environment=production', undefined, admin)
  expect(json).toMatchObject({ enabled: false })
  expect(json).not.toHaveProperty('switchSchedule')
})

test('the key of an alert can do nothing else, and stops when it is revoked', async () => {
  const { bed, url, id, secret } = await withAlert()
  const own = { 'x-api-key': secret }
  for (const [method, path] of [
    ['GET', '/flags'],
    ['POST', '/evaluate'],
    ['GET', '/whoami'],
  ] as const)
    expect((await bed.send(method, path, method === 'POST' ? {} : undefined, own)).status).toBe(401)
  expect((await bed.send('GET', url)).status).toBe(405)
  expect(await isOn(bed)).toBe(true)
  await bed.send('POST', url, { status: 'resolved' })
  const { json } = await bed.send('GET', '/keys', undefined, admin)
  const listed = { id, role: 'alert', alert: { flag: 'checkout', action: 'off' }, lastUsedAt: expect.any(String) }
  expect(json).toMatchObject({ keys: [listed] })
  await bed.send('DELETE', `/keys/${id}`, undefined, admin)
  expect((await bed.send('POST', url, {})).status).toBe(404)
  expect(await isOn(bed)).toBe(true)
  expect(JSON.stringify(bed.log)).not.toContain(secret)
})

test('an alert for a missing flag, or without one, cannot be created', async () => {
  const { made } = await withAlert({ alert: { flag: 'chekout' } })
  expect(made).toMatchObject({ status: 422, json: { errors: [{ path: 'alert.flag' }] } })
  expect((await withAlert({ alert: undefined })).made.status).toBe(422)
  expect((await withAlert({ role: 'write' })).made.status).toBe(422)
})

test('an alert that could not set its rollout back is rejected when it is created', async () => {
  const bed = await createTestbed({ adminKey })
  const variations = { red: 'r', green: 'g' }
  await bed.send(
    'POST',
    '/flags',
    { key: 'color', type: 'string', variations, fallthrough: { variation: 'red' } },
    admin,
  )
  const wanted = { name: 'prometheus', role: 'alert', alert: { flag: 'color', action: 'back' } }
  expect((await bed.send('POST', '/keys', wanted, admin)).status).toBe(422)
  const off = { ...wanted, alert: { flag: 'color', action: 'off' } }
  expect((await bed.send('POST', '/keys', off, admin)).status).toBe(201)
})

test('the log has the URL that confirms a subscription of Amazon SNS', async () => {
  const { bed, url } = await withAlert()
  const confirmUrl = 'https://sns.eu-central-1.amazonaws.com/?Action=ConfirmSubscription&Token=2'
  const message = JSON.stringify({ Type: 'SubscriptionConfirmation', Token: '2', SubscribeURL: confirmUrl })
  expect((await bed.send('POST', url, message, { 'content-type': 'text/plain' })).json).toMatchObject({
    changed: false,
  })
  expect(bed.log).toContainEqual(expect.objectContaining({ confirmUrl }))
  expect(await isOn(bed)).toBe(true)
})

test('the size of a group does not decide the result, neither for its beginning nor for its end', async () => {
  const { bed, url } = await withAlert()
  const group = (status: string, ...names: readonly string[]) => ({
    alerts: names.map((alertname) => ({ status, labels: { alertname, pod: 'x'.repeat(400) } })),
    status,
  })
  const many = (name: string) => Array<string>(6_000).fill(name)
  const changes = async (message: object) => (await bed.send('POST', url, message)).json
  expect(await changes(group('resolved', ...many('Errors')))).toMatchObject({ changed: false })
  expect(await changes(group('firing', ...many('DatasourceNoData')))).toMatchObject({ changed: false })
  expect(await changes(group('firing', ...many('DatasourceNoData'), 'Errors'))).toEqual({ changed: true })
  expect(await isOn(bed)).toBe(false)
})

test('the response to a test says that the URL works', async () => {
  const { bed, url } = await withAlert()
  const message = { status: 'firing', alerts: [{ status: 'firing', labels: { alertname: 'TestAlert' } }] }
  const because = 'the message is a test: the URL works, and nothing has changed'
  expect((await bed.send('POST', url, message)).json).toEqual({ changed: false, because })
  expect(await isOn(bed)).toBe(true)
})

test('the log has each alert with its decision, without the secret', async () => {
  const { bed, url, id, secret } = await withAlert()
  await bed.send('POST', url, { status: 'resolved' })
  await bed.send('POST', url, alertMessage)
  await bed.send('DELETE', '/flags/checkout', undefined, admin)
  await bed.send('POST', url, alertMessage)
  await bed.send('POST', `${url}x`, alertMessage)
  const known = { key: id, flag: 'checkout', environment: 'production' }
  expect(bed.log.filter(({ msg }) => String(msg).startsWith('alert'))).toMatchObject([
    { ...known, msg: 'alert changed nothing', reason: 'the message reports the state "resolved"' },
    { ...known, msg: 'alert changed a flag', title: 'TooManyErrors' },
    { ...known, msg: 'alert rejected', level: 40, reason: expect.stringContaining('checkout') },
    { msg: 'alert rejected', reason: expect.stringContaining('unknown') },
  ])
  expect(JSON.stringify(bed.log)).not.toContain(secret)
})
