// @module-tag heavy

import { expect, onTestFinished, test, vi } from 'vitest'
import { adminKey } from '../../http/access-keys.ts'
import { createPeopleTestbed, type PeopleTestbed } from '../../http/signed-in.ts'
import { failOnce, openPage } from './open-page.ts'

const split = (on: number) => ({
  rollout: {
    weights: [
      { variation: 'on', weight: on * 100 },
      { variation: 'off', weight: 10_000 - on * 100 },
    ],
  },
})

/** Creates a node with the protected environment `production`, where `checkout` is on for half of the users. */
async function createNode(enabled = true): Promise<PeopleTestbed> {
  const node = await createPeopleTestbed()
  const production = { enabled, fallthrough: split(50) }
  await node.as(adminKey, 'POST', '/flags', { key: 'checkout', environments: { production } })
  await node.as(adminKey, 'PUT', '/protections/production', { approvals: 1 })
  return node
}

/** Proposes a change of `checkout` in production as ada. */
async function propose(node: PeopleTestbed, production: object): Promise<string> {
  const url = '/flags/checkout?propose=true&reason=sale'
  const { json } = await node.as(node.session('ada'), 'PATCH', url, { environments: { production } })
  return `/ui/proposals/${(json as { id: string }).id}`
}

test('one click proposes a change of a protected environment, and the flag shows the open proposal', async () => {
  const node = await createNode()
  const page = await openPage(node, '/ui/flags/checkout?env=production', node.session('ada'))
  await page.enter('exactly', '75')
  await page.text('25% of users gain the feature (making it 75% on).')
  await page.enter('Reason', 'sale')
  await page.click('Propose change')
  await page.text('Change proposed')
  await page.text(
    /Proposed by ada: Everyone gets 75% on and 25% off instead of 50% on and 50% off .*waiting for 1 approval/,
  )
  expect(page.buttons()).not.toContain('Discard')
  expect((await node.as(adminKey, 'GET', '/proposals')).json).toMatchObject({ proposals: [{ reason: 'sale' }] })
})

test('a proposal starts with who it affects, and names only the JSON field that changes', async () => {
  const node = await createNode()
  const variations = { small: { limit: 10, color: 'teal' } }
  const flag = { key: 'plan', type: 'json', variations, offVariation: 'small', fallthrough: { variation: 'small' } }
  await node.as(adminKey, 'POST', '/flags?emergency=true&reason=setup', flag)
  const patch = { variations: { small: { limit: 20, color: 'teal' } } }
  const { json } = await node.as(node.session('ada'), 'PATCH', '/flags/plan?propose=true', patch)
  const page = await openPage(node, `/ui/proposals/${(json as { id: string }).id}`, node.session('bob'))
  await page.text(/plan in production.*Everyone gets a new value for small \(limit: 10 → 20\).*Changed settings/)
  expect(document.body.textContent).not.toContain('teal')
})

test('a proposal appears although the request for it has failed', async () => {
  const node = await createNode()
  await propose(node, { fallthrough: split(60) })
  const page = await openPage(node, '/ui/proposals', adminKey)
  const failed = failOnce('/proposals')
  await page.text(/checkout.*ada|ada.*checkout/)
  expect(failed()).toBe(true)
})

test('the menu lists the proposals of a mesh with approvals, and remembers it for the next visit', async () => {
  const [node, other] = [await createNode(), await createPeopleTestbed()]
  const page = await openPage(node, '/', adminKey)
  await page.text('Proposals')
  expect(localStorage.getItem('flags.approvals')).toBe('yes')
  await openPage(other, '/', adminKey)
  await expect.poll(() => localStorage.getItem('flags.approvals')).toBe('')
  expect(document.querySelector('nav')?.textContent).not.toContain('Proposals')
})

test('a proposal by an API key explains why it needs one more approval', async () => {
  const node = await createNode()
  const { json } = await node.as(adminKey, 'PATCH', '/flags/checkout?environment=production&propose=true', {
    fallthrough: split(75),
  })
  const page = await openPage(node, `/ui/proposals/${(json as { id: string }).id}`, node.session('bob'))
  await page.text(/0 of 2.*A change made with an API key needs one more approval/)
})

test('the last approval says that it releases, and the link then shows the decision and its comment', async () => {
  const node = await createNode()
  const path = await propose(node, { fallthrough: split(75) })
  const page = await openPage(node, path, node.session('bob'))
  await page.enter('Comment', 'Watch the refund rate.')
  await page.click('Approve and apply')
  await page.text('production is on for 75%')
  await page.text(/Applied on .*bob approved.*Watch the refund rate\./)
  const author = await openPage(node, path, node.session('ada'))
  await author.text(/75% on and 25% off instead of 50% on and 50% off .*approved by bob “Watch the refund rate\.”/)
  await author.text('Watch the refund rate.')
})

test('a proposal is declined with a comment, and its author edits it', async () => {
  const node = await createNode()
  const path = await propose(node, { fallthrough: split(75) })
  const page = await openPage(node, path, node.session('bob'))
  await page.click('Decline')
  await page.text('Tell the author what to change.')
  expect((await node.as(adminKey, 'GET', '/proposals')).json).toMatchObject({ proposals: [{ state: 'open' }] })
  await page.enter('Comment', 'Start with 60%.')
  await page.click('Decline')
  await page.text('bob declined')
  const author = await openPage(node, path, node.session('ada'))
  await author.text('Start with 60%.')
  await author.click('Edit and propose again')
  await author.enter('exactly', '60')
  await author.click('Propose change')
  await author.text(/60% on and 40% off instead of 50% on and 50% off/)
  author.open('/ui/audit')
  await author.text('proposal for checkout created')
  await author.text('proposal for checkout declined')
})

test('a proposal to delete a flag shows how many evaluations that affects', async () => {
  const node = await createNode()
  for (let i = 0; i < 3; i++) await node.as(adminKey, 'GET', '/flags/checkout/evaluate?environment=production')
  const { json } = await node.as(node.session('ada'), 'DELETE', '/flags/checkout?propose=true&reason=old')
  const page = await openPage(node, `/ui/proposals/${(json as { id: string }).id}`, node.session('bob'))
  await page.text(
    /Who is affected.*the application's default.*is in use: 3 evaluations in production.*checkout deleted/,
  )
})

test('a late approval of a schedule says that it takes effect immediately', async () => {
  const node = await createNode(false)
  const past = new Date(Date.now() - 60_000).toISOString()
  const path = await propose(node, { enabled: false, switchSchedule: [{ at: past, enabled: true }] })
  const page = await openPage(node, path, node.session('bob'))
  await page.text('The planned time has passed. Immediately after the approval, production is on for 50%')
  await page.click('Approve and apply now')
  await page.text('Applied on')
})

test('the proposal of a release shows its plan, and the stop that it ends', async () => {
  // The plan moves by the time that the proposal has waited, so the clock stands still.
  vi.setSystemTime(Date.now())
  onTestFinished(() => void vi.useRealTimers())
  const node = await createNode()
  await node.as(adminKey, 'PATCH', '/flags/checkout?environment=production&hold=true&reason=slow', { enabled: false })
  const schedule = [{ at: new Date('2099-01-01T09:00:30').toISOString(), weights: split(100).rollout.weights }]
  const guards = [JSON.parse('{"event": "error", "against": "off", "then": "off"}')]
  const path = await propose(node, {
    enabled: true,
    fallthrough: { rollout: { ...split(5).rollout, schedule, guards } },
  })
  const page = await openPage(node, '/ui/proposals', node.session('bob'))
  await page.text(/checkout On for 5% \(100% from /)
  page.open(path)
  await page.text(
    /Stopped at 50%.*slow.*After the approval On for 5%.*On for everyone.*Turn off if error events increase/,
  )
  await page.text(/Jan 2099, \d\d:\d\d:30 \S+: 100% on/)
})

test('authors undo turning off a flag, and others propose it', async () => {
  const node = await createNode()
  await node.as(node.session('ada'), 'PATCH', '/flags/checkout', { environments: { production: { enabled: false } } })
  const page = await openPage(node, '/ui/flags/checkout?env=production', node.session('bob'))
  await page.click('Undo', 0)
  await page.text('Propose this change?')
  expect((await node.as(adminKey, 'GET', '/proposals')).json).toEqual({ proposals: [] })
  await page.click('Propose change')
  await page.text(/Proposed by bob: Switch: off → on/)
  const author = await openPage(node, '/ui/flags/checkout?env=production', node.session('ada'))
  await author.click('Undo', 0)
  await author.text('Change undone: checkout')
  expect((await node.as(adminKey, 'GET', '/flags/checkout?environment=production')).json).toMatchObject({
    enabled: true,
  })
})

test('a reviewer sees every line of a long change', async () => {
  const node = await createNode()
  const users = Array.from({ length: 150 }, (_, i) => [`user-${i}`, 'on'] as const)
  const path = await propose(node, { overrides: { targetingKey: Object.fromEntries(users) } })
  const page = await openPage(node, path, node.session('bob'))
  await page.click(/^Show more/)
  for (const [user] of users) await page.text(new RegExp(`${user}\\b`))
})

test('the preview of an import that requires approval proposes it', async () => {
  const node = await createNode()
  const page = await openPage(node, '/ui/import', node.session('ada'))
  await page.text('Proposals')
  const checkout = { key: 'checkout', environments: { production: { enabled: true, fallthrough: split(80) } } }
  await page.enter('Or paste JSON or YAML', JSON.stringify({ flags: [checkout] }))
  await page.click('Preview changes')
  await page.click('Propose change')
  await page.text('Change proposed')
})

test('the page shows the warnings of the node for a proposal that the user applies', async () => {
  const node = await createNode()
  const path = await propose(node, { fallthrough: split(60) })
  await node.as(adminKey, 'DELETE', '/protections/production')
  const page = await openPage(node, path, node.session('bob'))
  await page.click('Apply')
  await page.text(/Saved with warnings\. The proposal has no approvals/)
})

test('a declined proposal is not pending, and its revision replaces it', async () => {
  const node = await createNode()
  const path = await propose(node, { fallthrough: split(90) })
  await node.as(node.session('bob'), 'POST', `${path.slice('/ui'.length)}/decline`, { comment: 'too many' })
  const page = await openPage(node, '/ui/now', node.session('ada'))
  await page.text(/Pending proposals ?None/)
  page.open(path)
  await page.click('Edit and propose again')
  await page.enter('exactly', '60')
  await page.text('10% of users gain the feature')
  await page.click('Propose change')
  await expect
    .poll(async () => (await node.as(adminKey, 'GET', '/proposals')).json)
    .toMatchObject({ proposals: [{ state: 'open' }] })
})
