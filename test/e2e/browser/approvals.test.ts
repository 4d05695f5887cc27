import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { freeTcpPort } from '../../../scripts/cluster/free-ports.ts'
import { type IdentityProvider, startIdentityProvider } from '../../support/identity-provider.ts'
import { accessibilityFaults } from '../../support/page/browser.ts'
import { PageMesh, type phone, type Tab } from '../../support/page/page-mesh.ts'

const adminKey = 'an-admin-key-for-tests'
const accounts = ['ada', 'bob'].map((sub) => ({ sub, email: `${sub}@example.org`, email_verified: true }))
const team = ['cleo', 'dan'].map((sub) => ({ sub, email: `${sub}@shop.example`, email_verified: true }))

let provider: IdentityProvider
let mesh: PageMesh

beforeAll(async () => {
  const port = await freeTcpPort()
  provider = await startIdentityProvider({ accounts: [...accounts, ...team], url: `http://127.0.0.1:${port}` })
  const { issuer, client, secret, url, scope } = provider.signIn
  const env = {
    FLAGS_SIGN_IN_ISSUER: issuer,
    FLAGS_SIGN_IN_CLIENT: client,
    FLAGS_SIGN_IN_SECRET: secret,
    FLAGS_SIGN_IN_URL: url,
    FLAGS_SIGN_IN_SCOPE: scope,
  }
  mesh = await PageMesh.start(1, adminKey, { env, ports: [port] })
  await mesh.importShop()
  await mesh.call(0, 'POST', '/grants', { claim: 'email', value: '*@example.org', role: 'admin' })
})
afterEach(() => mesh?.closeTabs())
afterAll(async () => {
  await mesh?.stop()
  await provider?.stop()
})

async function signedIn(user: string, path: string, options?: typeof phone): Promise<Tab> {
  provider.user = user
  const page = await mesh.open(0, path, options)
  await page.getByRole('button', { name: /^Sign in with/ }).click()
  await page.locator('.app h1').first().waitFor()
  return page
}

test('a person proposes a change of a protected environment, and another one approves it with the keyboard', async () => {
  const ada = await signedIn('ada', '/ui/environments')
  await ada.getByLabel('Approval for production').selectOption('1 person')
  await ada.getByText('Approval for production saved').waitFor()
  expect(await accessibilityFaults(ada)).toEqual([])
  await ada.goto(`${mesh.node(0).url}/ui/flags/new-checkout?env=production`)
  await ada.getByLabel('exactly').fill('60')
  await ada.getByLabel('exactly').press('Tab')
  await ada.getByLabel('Reason').fill('sale')
  await ada.getByRole('button', { name: 'Propose change' }).click()
  await ada.getByText('Proposed by ada@example.org').waitFor()
  expect(await accessibilityFaults(ada)).toEqual([])
  await ada.getByRole('main').getByRole('link', { name: 'Review' }).click()
  await ada.getByText('Someone else has to sign in and review this.').waitFor()
  expect(await ada.getByRole('button', { name: 'Withdraw' }).getAttribute('class')).not.toContain('ghost')
  expect(await ada.locator('.envbadge svg').count()).toBe(1)

  const bob = await signedIn('bob', '/ui/proposals')
  await bob.getByText('“sale”').waitFor()
  const openProposals = bob.getByRole('link', { name: /^Proposals\s*1$/ })
  await openProposals.waitFor()
  expect(await accessibilityFaults(bob)).toEqual([])
  await bob.getByRole('link', { name: 'new-checkout' }).focus()
  await bob.keyboard.press('Enter')
  await bob.getByText(/making it 60%/).waitFor()
  expect(await accessibilityFaults(bob)).toEqual([])
  await bob.getByLabel('Comment').focus()
  await bob.keyboard.type('go ahead')
  await bob.keyboard.press('Tab')
  await bob.keyboard.press('Tab')
  await bob.keyboard.press('Enter')
  await bob.getByText('Applied', { exact: true }).waitFor()
  expect(await mesh.call(0, 'GET', '/flags/new-checkout?environment=production')).toMatchObject({
    fallthrough: { rollout: { weights: [{ weight: 6_000 }, { weight: 4_000 }] } },
  })
  await openProposals.waitFor({ state: 'detached' })
  // The author sees the decision.
  await ada.getByText('go ahead', { exact: true }).waitFor()
  expect(await accessibilityFaults(ada)).toEqual([])
  expect([...ada.faults, ...bob.faults]).toEqual([])
})

test('turning off takes one click, and an outdated proposal is compared with the newer version', async () => {
  await mesh.call(0, 'PUT', '/protections/production', { approvals: 1 })
  const change = (weight: number) => ({
    environments: {
      production: {
        fallthrough: {
          rollout: {
            weights: [
              { variation: 'on', weight },
              { variation: 'off', weight: 10_000 - weight },
            ],
          },
        },
      },
    },
  })
  const { id } = await mesh.call(0, 'PATCH', '/flags/invoice-pdf-v2?propose=true', change(7_000))
  await mesh.call(0, 'PATCH', '/flags/invoice-pdf-v2?emergency=true&reason=incident', change(2_000))
  const created = await mesh.call(0, 'POST', '/flags?propose=true', { key: 'new-banner', enabled: true, owner: 'ads' })
  const ada = await signedIn('ada', `/ui/proposals/${created.id}`)
  await ada.locator('ins').getByText('"ads"', { exact: true }).waitFor()
  const members = await mesh.call(0, 'PATCH', '/segments/beta-testers?propose=true', { included: ['user-4711'] })
  await ada.goto(`${mesh.node(0).url}/ui/proposals/${members.id}`)
  await ada.getByText('user-4711').first().waitFor()
  await ada
    .locator('.impact')
    .getByText(/new-checkout/)
    .first()
    .waitFor()
  await ada.goto(`${mesh.node(0).url}/ui/proposals/${id}`)
  await ada.getByText('Outdated').waitFor()
  await ada.getByText('Changed since the proposal').waitFor()
  await ada.getByRole('button', { name: 'Edit and propose again' }).click()
  await ada.getByRole('button', { name: 'Propose change' }).click()
  await ada.getByRole('dialog').getByRole('button', { name: 'Merge changes' }).click()
  await ada.getByRole('button', { name: 'Propose change' }).click()
  await ada.getByRole('status').getByRole('link', { name: 'Review' }).click()
  await ada.getByText('Open', { exact: true }).waitFor()
  await ada.getByRole('button', { name: 'Withdraw' }).click()
  await ada.getByRole('heading', { name: 'Proposals', level: 1 }).waitFor()
  await ada.goto(`${mesh.node(0).url}/ui/flags/invoice-pdf-v2?env=production`)
  await ada.getByRole('switch').click()
  await ada.getByText('invoice-pdf-v2 is off in production').waitFor()
  // Turning it on again waits for approval.
  await ada.getByRole('switch').click()
  await ada.getByRole('dialog').getByRole('button', { name: 'Propose change' }).click()
  await ada.getByText('Change proposed').waitFor()
  expect(ada.faults).toEqual([])
})

test('a proposed switch keeps the unsaved changes of the flag', async () => {
  await mesh.call(0, 'PUT', '/protections/production', { approvals: 1 })
  const off = { key: 'sale', environments: { production: { enabled: false } } }
  await mesh.call(0, 'POST', '/flags?emergency=true&reason=test', off)
  const ada = await signedIn('ada', '/ui/flags/sale?env=production')
  await ada.getByRole('button', { name: 'Edit: About this flag' }).click()
  await ada.getByLabel('Owner').fill('web')
  await ada.getByLabel('Owner').press('Tab')
  await ada.getByRole('switch').click()
  await ada.getByRole('dialog').getByRole('button', { name: 'Propose change' }).click()
  await ada.getByText('Proposed by ada@example.org').waitFor()
  await ada.getByRole('button', { name: 'Review' }).click()
  expect(await ada.locator('ins').allTextContents()).toEqual(['"web"'])
})

test('a proposal whose protection was removed can be applied, and the page calls nothing approved', async () => {
  await mesh.call(0, 'PUT', '/protections/production', { approvals: 1 })
  const flag = { key: 'released', environments: { production: { enabled: true } } }
  const { id } = (await mesh.call(0, 'POST', '/flags?propose=true', flag)) as { id: string }
  await mesh.call(0, 'DELETE', '/protections/production')
  const bob = await signedIn('bob', `/ui/proposals/${id}`)
  await bob.getByText('No approval required').waitFor()
  expect(await bob.getByRole('main').innerText()).not.toMatch(/approved/i)
  await bob.getByRole('button', { name: 'Apply', exact: true }).click()
  await bob.getByRole('main').getByText('Applied', { exact: true }).waitFor()
  expect(await bob.getByRole('main').innerText()).not.toMatch(/approved/i)
})

test('a team member releases to staff and then to everyone, and handles an incident, in protected production', async () => {
  const members = { claim: 'email', value: '*@shop.example' }
  await mesh.call(0, 'POST', '/grants', { ...members, role: 'write', namespaces: ['shop'] })
  await mesh.call(0, 'POST', '/grants', { ...members, role: 'read', namespaces: ['default'] })
  await mesh.call(0, 'PUT', '/environments/production?namespace=shop')
  await mesh.call(0, 'PUT', '/protections/production?namespace=shop', { approvals: 1 })
  await mesh.call(0, 'POST', '/flags?namespace=shop', { key: 'Winter sale' })
  const cleo = await signedIn('cleo', '/ui/flags/Winter%20sale?namespace=shop&env=production')
  const dan = await signedIn('dan', '/ui/proposals?namespace=default')
  const press = (name: string | RegExp) => cleo.getByRole('button', { name }).last().click()
  const tile = (text: string | RegExp) => cleo.locator('.tile.selected').getByText(text).waitFor()

  await press('Add rule')
  await cleo.getByLabel('Attribute').fill('country')
  await cleo.getByLabel('Values').fill('IS')
  await cleo.getByLabel('Values').press('Tab')
  await press(/^Save/)
  await expect
    .poll(() => mesh.call(0, 'GET', '/flags/Winter%20sale?namespace=shop&environment=production'))
    .toMatchObject({ rules: [{ serve: { variation: 'on' } }], fallthrough: { variation: 'off' } })
  await cleo.locator('.savebar').waitFor({ state: 'hidden' })

  await press('Release…')
  await press('Propose change')
  await dan.getByRole('link', { name: 'Winter sale' }).click()
  await dan.getByRole('button', { name: /^Approve/ }).click()
  await tile(/On: 1 rule, then 5%/)
  expect(await dan.getByLabel('Namespace').inputValue()).toBe('shop')
  expect(await accessibilityFaults(cleo)).toEqual([])

  await press('Pause')
  await cleo.getByText('5% of users keep the feature').waitFor()
  await press(/^Kill switch in production/)
  await cleo.getByRole('dialog').locator('[type=submit]').click()
  await tile('Off')
  await cleo.getByText(/In effect on 1 of 1/).waitFor()
  await cleo.getByText('Stopped at 5%', { exact: true }).waitFor()
  expect([...cleo.faults, ...dan.faults]).toEqual([])
})
