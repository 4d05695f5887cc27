import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { PageMesh } from '../../support/page/page-mesh.ts'

let mesh: PageMesh

beforeAll(async () => {
  mesh = await PageMesh.start(3)
})
afterEach(() => mesh?.closeTabs())
afterAll(() => mesh?.stop())

test('a tab continues at another node when its node stops, with its unsaved changes and its key', async () => {
  const keyed = await PageMesh.start(3, 'an-admin-key-for-the-tests')
  try {
    await keyed.call(0, 'POST', '/flags', { key: 'new-cart', enabled: true, rolloutPercentage: 10 })
    await keyed.settle()
    const page = await keyed.open(0, '/ui/flags/new-cart')
    await page.getByLabel('API key').fill('an-admin-key-for-the-tests')
    await page.getByRole('button', { name: 'Log in' }).click()
    await page.getByRole('slider').fill('40')
    await page.getByText('3 of 3 nodes in sync').waitFor()
    await keyed.node(0).end('SIGKILL')
    await page.getByText(/^node-0 is unavailable. You are connected to node-[12]/).waitFor()
    await page.getByRole('button', { name: 'Save to default' }).click()
    await page.getByText('Saved on 2 of 3 nodes. node-0 is down.').first().waitFor()
    expect(await keyed.call(1, 'GET', '/flags/new-cart')).toMatchObject({
      fallthrough: { rollout: { weights: [{ variation: 'on', weight: 4_000 }, {}] } },
    })
    expect(page.faults).toEqual([])
  } finally {
    await keyed.stop()
  }
})

test('the kill switch works even if its first request gets no answer', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'stuck', enabled: true })
  const page = await mesh.open(0, '/ui/flags/stuck')
  let patches = 0
  await page.route('**/api/v1/flags/stuck?*', (route) =>
    route.request().method() === 'PATCH' && patches++ === 0 ? undefined : route.continue(),
  )
  await page.getByRole('button', { name: 'Kill switch' }).click()
  await page.getByRole('button', { name: /^Turn off in/ }).click()
  await page.getByText('In effect on 3 of 3 nodes').waitFor()
  expect(patches).toBeGreaterThan(1)
  expect(await mesh.call(1, 'GET', '/flags/stuck')).toMatchObject({ enabled: false })
})

test('a delayed click says that it is waiting, and does not undo a later kill switch', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'delayed', enabled: false })
  const page = await mesh.open(0, '/ui/flags/delayed')
  const killed = Promise.withResolvers<unknown>()
  await page.route('**/api/v1/flags/delayed?*', async (route) => {
    if (route.request().method() === 'PATCH') await killed.promise
    await route.continue()
  })
  await page.getByRole('switch').first().click()
  await page.getByText('Still waiting for the cluster').waitFor()
  killed.resolve(mesh.call(1, 'PATCH', '/flags/delayed?hold=true', { enabled: false }))
  await page.getByText('delayed is still off').waitFor()
  expect(await mesh.call(1, 'GET', '/flags/delayed')).toMatchObject({ enabled: false })
})

test('a dialog that was left open does not undo a kill switch, but a new one can', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'left-open', environments: { production: { enabled: false } } })
  const path = '/flags/left-open?environment=production'
  const page = await mesh.open(0, '/ui/flags/left-open?env=production')
  const openDialog = () =>
    page
      .getByRole('switch', { name: /production/ })
      .first()
      .click()
  const confirm = () => page.getByRole('dialog').locator('[type=submit]').click()
  await openDialog()
  await page.getByRole('dialog').waitFor()
  await mesh.call(1, 'PATCH', `${path}&hold=true&reason=corrupts`, { enabled: false })
  await page.getByText('corrupts').first().waitFor()
  await confirm()
  await page.getByText('left-open is still off').waitFor()
  expect(await mesh.call(1, 'GET', path)).toMatchObject({ enabled: false })
  await openDialog()
  await confirm()
  await expect.poll(() => mesh.call(1, 'GET', path)).toMatchObject({ enabled: true })
  await mesh.call(0, 'DELETE', '/flags/left-open')
})

test('a tab continues at another node when its node freezes or loses power', async () => {
  const page = await mesh.open(0, '/ui/mesh')
  await page.clock.install()
  await page.reload()
  await page.getByText('3 Healthy').waitFor()
  const { pid } = mesh.node(0)
  process.kill(pid, 'SIGSTOP')
  try {
    await page.clock.fastForward(41_000)
    await page.getByText(/^node-0 is unavailable. You are connected to node-[12]/).waitFor()
  } finally {
    process.kill(pid, 'SIGCONT')
  }
  await mesh.settle()
})

test('the last node of a mesh reports that it is isolated, and overwritten changes can be restored', async () => {
  await mesh.importShop()
  const page = await mesh.open(0, '/ui/mesh')
  await page.getByText('3 Healthy').waitFor()

  await mesh.node(2).end('SIGKILL')
  await page.getByText(/^node-2 has been down since/).waitFor()
  await mesh.node(1).end('SIGKILL')
  await page.getByText(/^node-0 lost its connection to the other nodes at/).waitFor()
  await page.getByText('syncs them when it reconnects').waitFor()
  await mesh.call(0, 'POST', '/flags/tax-service/rollout?environment=production', { percentage: 60 })

  // Another user changes the flag on node 1 while this node is down.
  await mesh.node(0).end('SIGKILL')
  await page.getByText(/^Connection lost at/).waitFor()
  await mesh.restart(1)
  await mesh.call(1, 'POST', '/flags/tax-service/rollout?environment=production', { percentage: 10 })
  await mesh.restart(0)

  // The tab reconnects to its node.
  await page.getByText('2 Healthy').waitFor()
  await page.getByRole('link', { name: 'Conflicts' }).click()
  const lost = page.getByRole('listitem').filter({ hasText: 'tax-service' })
  await lost.getByText(/gets 60% on/).waitFor()
  await lost.getByRole('button', { name: 'Reapply' }).click()
  await page.getByText('Change reapplied: tax-service').waitFor()
  await expect
    .poll(() => mesh.call(1, 'GET', '/flags/tax-service?environment=production'))
    .toMatchObject({ fallthrough: { rollout: { weights: [{ variation: 'on', weight: 6_000 }, {}] } } })
  expect(page.faults).toEqual([])
})
