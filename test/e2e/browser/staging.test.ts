import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest'
import { freeTcpPort } from '../../../scripts/cluster/free-ports.ts'
import { FlagsClient } from '../../../src/sdk/client.ts'
import { type IdentityProvider, startIdentityProvider } from '../../support/identity-provider.ts'
import { accessibilityFaults } from '../../support/page/browser.ts'
import { PageMesh, type Tab } from '../../support/page/page-mesh.ts'

const adminKey = 'an-admin-key-for-tests'
const accounts = ['ada', 'bob'].map((sub) => ({ sub, email: `${sub}@example.org`, email_verified: true }))

const environments = { staging: { enabled: true }, production: { enabled: true } }
const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }
const flags = [
  {
    key: 'pay',
    rules: [{ if: { segment: 'beta' }, serve: { variation: 'on' } }],
    fallthrough: { variation: 'off' },
    environments,
  },
  {
    key: 'limits',
    type: 'json',
    variations: { standard: { items: 10 }, closed: { items: 0 } },
    offVariation: 'closed',
    fallthrough: { variation: 'standard' },
    environments,
  },
  { key: 'banner', rolloutPercentage: 50, experiment, environments },
]

let provider: IdentityProvider
let mesh: PageMesh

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
  await mesh.call(0, 'POST', '/import', { flags, segments: [{ key: 'beta', included: ['ann'] }] })
  await mesh.call(0, 'PUT', '/protections/production', { approvals: 1 })
  await mesh.call(0, 'POST', '/grants', { claim: 'email', value: '*@example.org', role: 'admin' })
})
afterEach(() => mesh?.closeTabs())
afterAll(async () => {
  await mesh?.stop()
  await provider?.stop()
})

async function signedIn(user: string, path: string): Promise<Tab> {
  provider.user = user
  const page = await mesh.open(0, path)
  await page.getByRole('button', { name: /^Sign in with/ }).click()
  await page.locator('.app h1').first().waitFor()
  return page
}

/** Connects a client to each environment. Returns a function that lists the values that each has served to a tester. */
async function watchValues(key: string) {
  const watchers = await Promise.all(
    Object.keys(environments).map(async (environment) => {
      const client = await FlagsClient.connect({ urls: [mesh.node(0).url], apiKey: adminKey, environment })
      onTestFinished(() => client.close())
      const read = () => JSON.stringify(client.getValue(key, { targetingKey: 'tess' }))
      const values = [read()]
      client.on('change', () => {
        if (values.at(-1) !== read()) values.push(read())
      })
      return { client, values }
    }),
  )
  return async () => {
    await Promise.all(watchers.map(({ client }) => client.refresh()))
    return watchers.map(({ values }) => values.join(' '))
  }
}

async function proposeAndApprove(author: Tab): Promise<void> {
  await author.getByRole('dialog').locator('.impact').waitFor()
  expect(await accessibilityFaults(author)).toEqual([])
  await author.getByRole('button', { name: 'Propose change' }).click()
  const path = await author.getByRole('link', { name: 'Review' }).first().getAttribute('href')
  const bob = await signedIn('bob', String(path))
  await bob.locator('.impact').waitFor()
  expect(await bob.getByRole('main').innerText()).toContain('production')
  await bob.getByRole('button', { name: /^Approve/ }).click()
  await bob.getByText('Applied', { exact: true }).waitFor()
}

test('a segment goes from staging to protected production, and each client sees one change', async () => {
  const listValues = await watchValues('pay')
  const ada = await signedIn('ada', '/ui/segments/beta?env=staging')
  await ada.getByRole('button', { name: 'Only staging', pressed: true }).waitFor()
  await ada.getByLabel('Included users').fill('ann\ntess')
  await ada.getByRole('button', { name: 'All environments' }).click()
  await ada.getByText(/Changes reach.*production/).waitFor()
  await ada.getByRole('button', { name: 'Only staging' }).click()
  await ada.getByRole('button', { name: 'Save segment' }).click()
  await ada.getByRole('heading', { name: 'Override in staging' }).waitFor()
  expect(await accessibilityFaults(ada)).toEqual([])
  await expect.poll(listValues).toEqual(['false true', 'false'])

  await ada.getByRole('button', { name: 'Promote…' }).click()
  await proposeAndApprove(ada)
  await expect.poll(listValues).toEqual(['false true', 'false true'])
  await ada.getByRole('heading', { name: 'Override in staging' }).waitFor({ state: 'detached' })
  expect(ada.faults).toEqual([])
})

test('a JSON value goes from staging to protected production, and each client sees one change', async () => {
  const listValues = await watchValues('limits')
  const ada = await signedIn('ada', '/ui/flags/limits?env=staging')
  const value = ada.getByLabel('Value', { exact: true }).first()
  expect(await value.inputValue()).toBe('{\n  "items": 10\n}')
  await value.fill('{"items": }')
  await ada.locator('.variations .bad-t').waitFor()
  await value.fill('{"items": 20}')
  await ada.getByText('This change also reaches production.').waitFor()
  expect(await accessibilityFaults(ada)).toEqual([])
  await ada.getByRole('button', { name: 'Make it a new variation for staging' }).click()
  await ada.getByRole('button', { name: /^Save .*staging/ }).click()
  const changed = '{"items":10} {"items":20}'
  await expect.poll(listValues).toEqual([changed, '{"items":10}'])

  await ada.getByRole('button', { name: 'Promote to production' }).click()
  await proposeAndApprove(ada)
  await expect.poll(listValues).toEqual([changed, changed])
  expect(ada.faults).toEqual([])
})

test('ending an experiment from staging asks first, and names production', async () => {
  const ada = await signedIn('ada', '/ui/flags/banner/experiment?env=staging')
  await ada.getByRole('button', { name: /^Edit/ }).click()
  await ada.getByRole('button', { name: 'End experiment' }).click()
  await ada.getByText('so it also ends in production').waitFor()
  expect(await mesh.call(0, 'GET', '/flags/banner')).toMatchObject({ experiment })
  await ada.getByRole('button', { name: 'End in all environments' }).click()
  await expect.poll(() => mesh.call(0, 'GET', '/flags/banner')).not.toHaveProperty('experiment')
})
