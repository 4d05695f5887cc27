// @module-tag heavy

import { expect, test, vi } from 'vitest'
import { adminKey } from '../../http/access-keys.ts'
import { createPeopleTestbed, type PeopleTestbed } from '../../http/signed-in.ts'
import { openPage } from './open-page.ts'

const cause = 'The node is busy.'
const weights = [
  { variation: 'on', weight: 5_000 },
  { variation: 'off', weight: 5_000 },
]
const checkout = { key: 'checkout', enabled: true, fallthrough: { rollout: { weights } } }

async function createNode(): Promise<PeopleTestbed> {
  const node = await createPeopleTestbed()
  await node.as(adminKey, 'POST', '/flags', checkout)
  await node.as(adminKey, 'POST', '/evaluate', { flagKey: 'checkout', context: { targetingKey: 'ada' } })
  return node
}

/** Answers the matching requests of the page with an error, until the returned function is called. */
function reject(request: RegExp): () => void {
  const send = fetch
  let isRejected = true
  vi.stubGlobal('fetch', async (path: string, init: RequestInit) =>
    isRejected && request.test(path) ? Response.json({ detail: cause }, { status: 503 }) : send(path, init),
  )
  return () => {
    isRejected = false
  }
}

const alerts = () => [...document.querySelectorAll('[role=alert]')].map((one) => one.textContent)
const expectAlert = (text: string) => expect.poll(alerts).toContain(`${text} ${cause}`)

test.each([
  ['/ui/flags', /\/flag-stream\?/, 'Cannot load the flags.'],
  ['/ui/flags', /\/mesh$/, 'Cannot load node status.'],
  ['/ui/flags', /\/proposals$/, 'Cannot load the proposals.'],
  ['/ui/flags', /\/usage\?/, 'Cannot load the evaluations.'],
  ['/ui/flags', /\/reports\/stale\?/, 'Cannot check which flags are stale.'],
  ['/ui/rollouts', /\/usage\?/, 'Cannot load the evaluations.'],
  ['/ui/flags/checkout', /\/audit\?/, 'Cannot load the changes.'],
  ['/ui/flags/checkout/experiment', /\/guards\?/, 'Cannot load guard status.'],
  ['/ui/flags/checkout/usage', /\/audit\?/, 'Cannot load the changes.'],
  ['/ui/flags/checkout/use', /\/export\/omitted\?/, 'Cannot check which SDKs receive the flag.'],
  ['/ui/flags/deleted', /\/audit\?/, 'Cannot load the changes.'],
  ['/ui/proposals/0123456789abcdef', /\/audit\?/, 'Cannot load the changes.'],
])('the screen %s reports that the request %s has failed', async (path, request, text) => {
  await openPage(await createNode(), path, adminKey)
  reject(request)
  await expectAlert(text)
})

test('the errors of shared data disappear when the node answers again', async () => {
  const page = await openPage(await createNode(), '/ui/flags', adminKey)
  const accept = reject(/\/(flag-stream\?|proposals$)/)
  await expectAlert('Cannot load the flags.')
  await expectAlert('Cannot load the proposals.')
  accept()
  await page.text('1 flag')
  await expect.poll(alerts).toEqual([])
})

test('the error of shared data stays if the next request gets no response', async () => {
  await openPage(await createNode(), '/ui/flags', adminKey)
  const send = fetch
  let requests = 0
  vi.stubGlobal('fetch', async (path: string, init: RequestInit) => {
    if (!path.includes('/flag-stream?')) return send(path, init)
    if (++requests === 1) return Response.json({ detail: cause }, { status: 503 })
    throw new TypeError('Failed to fetch')
  })
  await expect.poll(() => requests).toBeGreaterThan(2)
  expect(alerts()).toContain(`Cannot load the flags. ${cause}`)
})

test('the dialog to delete a flag says that the counts are incomplete', async () => {
  const page = await openPage(await createNode(), '/ui/flags/checkout', adminKey)
  const send = fetch
  vi.stubGlobal('fetch', async (path: string, init: RequestInit) =>
    /\/usage\?.*hours=24/.test(path) ? Response.json({ partial: true, flags: [] }) : send(path, init),
  )
  await page.click('Delete')
  await page.text('No evaluations in the last 24 hours. The counts are incomplete, so there may be more.')
})

test('the dialog to delete a flag does not present it as unused if its evaluations are missing', async () => {
  const page = await openPage(await createNode(), '/ui/flags/checkout', adminKey)
  reject(/^[^?]*\/usage\?.*hours=24/)
  await page.click('Delete')
  await expect.poll(() => document.querySelector('dialog')?.textContent).toContain(`the evaluations. ${cause}`)
})

test('an applied proposal does not look empty if its changes are missing', async () => {
  const node = await createNode()
  await node.as(adminKey, 'PUT', '/protections/default', { approvals: 1 })
  const { json } = await node.as(node.session('ada'), 'DELETE', '/flags/checkout?propose=true&reason=sale')
  const { id } = json as { id: string }
  expect((await node.as(node.session('bob'), 'POST', `/proposals/${id}/approve`, {})).status).toBe(200)
  await openPage(node, `/ui/proposals/${id}`, adminKey)
  reject(/\/audit\?.*from=/)
  await expectAlert('Cannot load the changes.')
})

test('the preview of a rollout counts no users without a response, and asks again', async () => {
  const page = await openPage(await createNode(), '/ui/flags/checkout', adminKey)
  const accept = reject(/\/whatif\?/)
  await page.enter('exactly', '100')
  await page.enter('Enter one user key', Array.from({ length: 1_001 }, (_, index) => `user-${index}`).join('\n'))
  await expectAlert('Cannot preview the change.')
  expect(document.body.textContent).not.toContain('users are affected')
  accept()
  await page.text(/\b[45]\d\d of 1,000 users are affected\.The preview includes only the first 1,000 users\./)
})

test('the dialog to merge a change opens although the newer version is missing, and then shows it', async () => {
  const node = await createNode()
  const page = await openPage(node, '/ui/flags/checkout', adminKey)
  await page.enter('exactly', '100')
  await node.as(node.session('ada'), 'PATCH', '/flags/checkout', { description: 'New checkout' })
  const accept = reject(/\/flags\/checkout\?namespace=default$/)
  await page.click(/^Save/)
  await expectAlert('Cannot load the changes.')
  accept()
  await page.text('Their changes')
})

test('the list of flags reports no error for details that a restricted key cannot read', async () => {
  const node = await createNode()
  const { json } = await node.as(adminKey, 'POST', '/keys', { name: 'qa', role: 'read', environments: ['qa'] })
  const page = await openPage(node, '/ui/flags', (json as { secret: string }).secret)
  const send = fetch
  let isForbidden = false
  vi.stubGlobal('fetch', async (path: string, init: RequestInit) => {
    // The error of this request appears after the page has handled the other one.
    if (isForbidden && path.includes('/mesh')) return Response.json({ detail: cause }, { status: 503 })
    const response = await send(path, init)
    isForbidden ||= path.includes('/reports/stale') && response.status === 403
    return response
  })
  await page.text('1 flag')
  await expectAlert('Cannot load node status.')
  expect(alerts()).toHaveLength(1)
})
