import type { Route } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { freeTcpPort } from '../../../scripts/cluster/free-ports.ts'
import { type IdentityProvider, startIdentityProvider } from '../../support/identity-provider.ts'
import { accessibilityFaults } from '../../support/page/browser.ts'
import { PageMesh } from '../../support/page/page-mesh.ts'

const adminKey = 'an-admin-key-for-tests'
const ada = { sub: 'ada', email: 'ada@example.org', email_verified: true, groups: ['platform'] }

let provider: IdentityProvider
let mesh: PageMesh

beforeAll(async () => {
  const port = await freeTcpPort()
  provider = await startIdentityProvider({ accounts: [ada], url: `http://127.0.0.1:${port}` })
  const { issuer, client, secret, url, scope } = provider.signIn
  const env = {
    FLAGS_SIGN_IN_ISSUER: issuer,
    FLAGS_SIGN_IN_CLIENT: client,
    FLAGS_SIGN_IN_SECRET: secret,
    FLAGS_SIGN_IN_URL: url,
    FLAGS_SIGN_IN_SCOPE: scope,
  }
  mesh = await PageMesh.start(2, adminKey, { env, ports: [port] })
})
afterEach(() => mesh?.closeTabs())
afterAll(async () => {
  await mesh?.stop()
  await provider?.stop()
})

test('a person signs in from any node, stays signed in after a reload, and the history names them', async () => {
  const page = await mesh.open(1, '/')
  const button = page.getByRole('button', { name: /^Sign in with 127/ })
  await button.click()
  await page.getByText('ada@example.org has no access yet').waitFor()
  expect(await accessibilityFaults(page)).toEqual([])
  await mesh.call(0, 'POST', '/grants', { claim: 'groups', value: 'platform', role: 'admin' })
  await button.click()
  await page.getByRole('button', { name: 'New flag' }).first().click()
  expect(page.url()).not.toMatch(/code=|state=/)
  await page.getByRole('dialog').getByLabel('Key').fill('quick-search')
  await page.getByRole('button', { name: 'Create flag' }).click()
  await page.getByRole('heading', { name: 'quick-search' }).waitFor()
  await page.reload()
  await page.getByRole('heading', { name: 'quick-search' }).waitFor()
  const { entries } = await mesh.call(0, 'GET', '/audit?key=quick-search')
  expect(entries).toMatchObject([{ actor: { name: 'ada@example.org' } }])
  await page.getByRole('link', { name: 'People' }).click()
  await page.getByRole('cell', { name: 'Group platform', exact: true }).waitFor()
  expect(await accessibilityFaults(page)).toEqual([])
  expect(page.faults).toEqual([])
})

test('a login with an API key survives a reload and a new tab, until the user logs out', async () => {
  const page = await mesh.open(0, '/ui/now')
  await page.getByRole('button', { name: 'Use an API key' }).click()
  await page.getByLabel('API key').fill(adminKey)
  await page.getByRole('button', { name: 'Log in', exact: true }).click()
  await page.getByRole('heading', { name: 'Recent changes' }).waitFor()
  await expect.poll(async () => (await page.context().cookies()).map(({ httpOnly }) => httpOnly)).toEqual([true])
  await page.reload()
  await page.getByRole('button', { name: 'admin' }).waitFor()
  expect(await page.evaluate('document.cookie + JSON.stringify(localStorage)')).not.toMatch(/flags_login|an-admin-key/)
  const other = await page.context().newPage()
  await other.goto(`${mesh.node(0).url}/ui/audit`)
  await other.getByRole('heading', { name: 'Recent changes' }).waitFor()
  await other.getByRole('button', { name: 'admin' }).click()
  await other.getByRole('button', { name: 'Log out' }).click()
  await other.getByRole('button', { name: 'Use an API key' }).waitFor()
  await expect.poll(async () => (await page.context().cookies()).length).toBe(0)
  await other.reload()
  await other.getByRole('button', { name: 'Use an API key' }).waitFor()
  expect(page.faults).toEqual([])
})

test('a reload restores the login even if the page has not seen the response, or gets no response the first time', async () => {
  const page = await mesh.open(0, '/ui/now')
  await page.evaluate(`{
    const { fetch } = window
    window.fetch = async (url, options) => {
      const response = await fetch(url, options)
      return options.method === 'POST' ? new Promise(() => {}) : response
    }
  }`)
  await page.getByRole('button', { name: 'Use an API key' }).click()
  await page.getByLabel('API key').fill(adminKey)
  await page.getByRole('button', { name: 'Log in', exact: true }).click()
  await expect.poll(async () => (await page.context().cookies()).length).toBe(1)
  await page.clock.install()
  const fail = async (route: Route) => {
    await page.clock.fastForward(10_000)
    await route.abort('connectionreset')
  }
  await page.route('**/api/v1/login', fail, { times: 1 })
  await page.reload()
  await page.getByRole('button', { name: 'admin' }).waitFor()
})

test('a late rejection of an earlier API key does not end the login with another one', async () => {
  const page = await mesh.open(0, '/ui/now')
  const isLoggedIn = Promise.withResolvers<void>()
  await page.route('**/api/v1/**', async (route) => {
    if (route.request().headers()['x-api-key'] === 'wrong') await isLoggedIn.promise
    await route.continue()
  })
  const logIn = async (key: string) => {
    await page.getByLabel('API key').fill(key)
    await page.getByRole('button', { name: 'Log in', exact: true }).click()
  }
  await page.getByRole('button', { name: 'Use an API key' }).click()
  await logIn('wrong')
  expect(await page.getByText('Invalid API key').count()).toBe(0)
  await logIn(adminKey)
  await page.getByRole('button', { name: 'admin' }).waitFor()
  await expect.poll(async () => (await page.context().cookies()).length).toBe(1)
  const rejection = page.waitForResponse((response) => response.status() === 401)
  isLoggedIn.resolve()
  await (await rejection).finished()
  await page.getByRole('link', { name: 'Recent changes' }).click()
  await page.getByRole('heading', { name: 'Recent changes' }).waitFor()
  await page.reload()
  await page.getByRole('button', { name: 'admin' }).waitFor()
  expect(page.faults).toEqual([])
})

test('a reload right after a logout does not keep the cookie', async () => {
  const page = await mesh.open(0, '/ui/now')
  const cookies = async () => (await page.context().cookies()).length
  await page.getByRole('button', { name: 'Use an API key' }).click()
  await page.getByLabel('API key').fill(adminKey)
  await page.getByRole('button', { name: 'Log in', exact: true }).click()
  await expect.poll(cookies).toBe(1)
  const isReloaded = Promise.withResolvers<void>()
  await page.context().route('**/api/v1/login', (route) => isReloaded.promise.then(() => route.continue()))
  await page.getByRole('button', { name: 'admin' }).click()
  await page.getByRole('button', { name: 'Log out' }).click()
  await page.reload()
  await page.getByRole('button', { name: 'Use an API key' }).waitFor()
  isReloaded.resolve()
  await expect.poll(cookies).toBe(0)
})
