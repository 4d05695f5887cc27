import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { freeTcpPort } from '../../../scripts/cluster/free-ports.ts'
import { FlagsClient } from '../../../src/sdk/client.ts'
import { type IdentityProvider, startIdentityProvider } from '../../support/identity-provider.ts'
import { accessibilityFaults } from '../../support/page/browser.ts'
import { PageMesh, type Tab } from '../../support/page/page-mesh.ts'

const adminKey = 'an-admin-key-for-tests'
const accounts = ['ada', 'bob'].map((sub) => ({ sub, email: `${sub}@example.org`, email_verified: true }))
const betaOnly = { rules: [{ if: { segment: 'beta' }, serve: { variation: 'on' } }], fallthrough: { variation: 'off' } }
const flags = [
  ...['checkout', 'search'].map((key) => ({ key })),
  { key: 'reports', environments: { production: { enabled: true, ...betaOnly } } },
  { key: 'invoices', environments: { production: { enabled: false, ...betaOnly } } },
]
const users = Array.from({ length: 600 }, (_, i) => ({ targetingKey: `user-${i}` }))

let provider: IdentityProvider
let mesh: PageMesh
let production: FlagsClient

beforeAll(async () => {
  const port = await freeTcpPort()
  provider = await startIdentityProvider({ accounts, url: `http://127.0.0.1:${port}` })
  const { issuer, client, secret, url, scope } = provider.signIn
  const env = {
    FLAGS_SIGN_IN_ISSUER: issuer,
    FLAGS_SIGN_IN_CLIENT: client,
    FLAGS_SIGN_IN_SECRET: secret,
    FLAGS_SIGN_IN_URL: url,
    FLAGS_SIGN_IN_SCOPE: scope,
  }
  mesh = await PageMesh.start(1, adminKey, { env, ports: [port] })
  await mesh.call(0, 'POST', '/init', { environments: ['staging', 'production'] })
  await mesh.call(0, 'POST', '/import', { flags, segments: [{ key: 'beta', included: ['tester', 'leaver'] }] })
  await mesh.call(0, 'POST', '/grants', { claim: 'email', value: '*@example.org', role: 'admin' })
  production = await FlagsClient.connect({ urls: [mesh.node(0).url], apiKey: adminKey, environment: 'production' })
})
afterEach(() => mesh?.closeTabs())
afterAll(async () => {
  await production?.close()
  await mesh?.stop()
  await provider?.stop()
})

async function signIn(user: string, path: string): Promise<Tab> {
  provider.user = user
  const page = await mesh.open(0, path)
  await press(page, /^Sign in with/)
  await page.locator('.app h1').first().waitFor()
  return page
}

const press = (page: Tab, name: string | RegExp) => page.getByRole('button', { name }).last().click()
const measureShare = (key: string) => users.filter((user) => production.isEnabled(key, user)).length / users.length
const protect = () => mesh.call(0, 'PUT', '/protections/production', { approvals: 1 })

/** Clicks the badge at the far end of the first row. */
async function openProposal(page: Tab): Promise<void> {
  await page.goto(`${mesh.node(0).url}/ui/proposals`)
  await page.getByText('Open', { exact: true }).first().click({ force: true })
  await page.getByText('Changed settings').waitFor()
}

async function approve(page: Tab): Promise<void> {
  await press(page, 'Approve and apply')
  await page.getByText('Applied', { exact: true }).first().waitFor()
}

test('an experiment starts from one form, and keeps its results when the winner ships', async () => {
  const page = await signIn('ada', '/ui/flags/checkout/experiment?env=production')
  await page.getByLabel('Event').fill('purchase')
  await page.getByLabel('Percentage for on').fill('40')
  await page.keyboard.press('Tab')
  await page.getByText(/40%/).first().waitFor()
  expect(await accessibilityFaults(page)).toEqual([])
  await press(page, 'Start experiment')
  await expect.poll(() => measureShare('checkout')).toBeCloseTo(0.4, 1)
  for (const [i, user] of users.entries())
    if (i % 10 < (production.isEnabled('checkout', user) ? 7 : 2)) production.track('purchase', user)
  await production.flush()
  await page.reload()
  async function shipWinner(): Promise<void> {
    await press(page, 'Give everyone “on”')
    await page.getByRole('dialog').getByRole('button', { name: 'Give everyone' }).click()
    await expect.poll(() => measureShare('checkout')).toBe(1)
    await page.getByText('Final results').waitFor()
  }
  await shipWinner()
  await press(page, 'Undo')
  await expect.poll(() => measureShare('checkout')).toBeCloseTo(0.4, 1)
  await shipWinner()
  await page.getByText(/600 users/).waitFor()
  expect(await accessibilityFaults(page)).toEqual([])

  await press(page, 'New experiment')
  await page.getByLabel('Event').fill('refund')
  await press(page, 'Start experiment')
  await expect.poll(() => measureShare('checkout')).toBeCloseTo(0.5, 1)
  await page.getByText('Earlier experiment').click()
  await page.getByText(/^Purchase rate/).waitFor()
  expect(page.faults).toEqual([])
})

test('in a protected environment, the whole start of an experiment is one proposal', async () => {
  await protect()
  const ada = await signIn('ada', '/ui/flags/search/experiment?env=production')
  await ada.getByLabel('Event').fill('purchase')
  await press(ada, 'Start experiment')
  await press(ada, 'Propose change')
  await ada.getByText('Proposed by ada@example.org').waitFor()
  expect(await accessibilityFaults(ada)).toEqual([])
  expect(measureShare('search')).toBe(0)
  const bob = await signIn('bob', '/ui/proposals')
  await openProposal(bob)
  await approve(bob)
  await expect.poll(() => measureShare('search')).toBeCloseTo(0.5, 1)
})

test('independent changes to the users of a segment can all be approved', async () => {
  await protect()
  const changes = [{ add: ['first'] }, { add: ['second'] }, { remove: ['leaver'] }]
  const [ada, bob] = [await signIn('ada', '/ui/proposals'), await signIn('bob', '/ui/proposals')]
  for (const change of changes) await mesh.call(0, 'POST', '/segments/beta/users?propose=true', change)
  for (const _ of changes) {
    // A proposal from an API key needs two people.
    await openProposal(ada)
    await press(ada, 'Approve')
    await ada.getByText('1 of 2').waitFor()
    await bob.goto(ada.url())
    await expect.poll(() => bob.locator('.diff ins, .diff del').count()).toBe(1)
    await approve(bob)
  }
  const names = ['tester', 'leaver', 'first', 'second']
  await expect
    .poll(() => names.filter((targetingKey) => production.isEnabled('reports', { targetingKey })))
    .toEqual(['tester', 'first', 'second'])
})

test('a turn-on separates the change from the settings that go live, and tucks the bypass away', async () => {
  await protect()
  const ada = await signIn('ada', '/ui/proposals')
  await mesh.call(0, 'PATCH', '/flags/invoices?propose=true', { environments: { production: { enabled: true } } })
  await openProposal(ada)
  expect(await ada.locator('.card', { hasText: 'Changed settings' }).innerText()).not.toMatch(/beta|Variations/)
  expect(await ada.getByText(/^Emergency/).isVisible()).toBe(false)
  await ada.getByText('More options').click()
  await ada.getByText(/^Emergency/).waitFor()
  await ada.getByText('Existing settings that go live').click()
  expect(await ada.locator('details.card').innerText()).toContain('beta')
  expect(await accessibilityFaults(ada)).toEqual([])
  await press(ada, 'Approve')
  await ada.getByText('1 of 2').waitFor()
  const bob = await signIn('bob', '/ui/proposals')
  await openProposal(bob)
  expect(await bob.getByText(/^Emergency/).count()).toBe(0)
  await approve(bob)
  await expect
    .poll(() => ['tester', 'customer'].map((targetingKey) => production.isEnabled('invoices', { targetingKey })))
    .toEqual([true, false])
})

test('a scheduled turn-on lists no untouched settings as changed', async () => {
  await protect()
  await mesh.call(0, 'POST', '/flags', { key: 'later', environments: { production: { enabled: false, ...betaOnly } } })
  const switchSchedule = [{ at: new Date(Date.now() + 86_400_000).toISOString(), enabled: true }]
  await mesh.call(0, 'PATCH', '/flags/later?propose=true', { environments: { production: { switchSchedule } } })
  const page = await signIn('ada', '/ui/proposals')
  await openProposal(page)
  expect(await page.locator('.card', { hasText: 'Changed settings' }).innerText()).not.toMatch(/beta|Variations/)
  await page.getByText('Existing settings that go live').waitFor()
})
