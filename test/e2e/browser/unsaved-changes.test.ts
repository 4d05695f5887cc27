import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { accessibilityFaults } from '../../support/page/browser.ts'
import { desktop, PageMesh, phone, type Tab } from '../../support/page/page-mesh.ts'

let mesh: PageMesh

beforeAll(async () => {
  mesh = await PageMesh.start(1)
})
afterEach(() => mesh?.closeTabs())
afterAll(() => mesh?.stop())

/** Creates a flag that is off in production, and would serve on to everyone. */
async function createReady(key: string): Promise<void> {
  const production = { enabled: false, fallthrough: { variation: 'on' } }
  await mesh.call(0, 'POST', '/flags', { key, environments: { staging: { enabled: false }, production } })
}

async function enter(page: Tab, percentage: string): Promise<void> {
  await page.getByRole('button', { name: 'Roll out to a percentage' }).click()
  await page.getByLabel('exactly').fill(percentage)
  await page.getByLabel('exactly').press('Tab')
}

const production = (key: string) => mesh.call(0, 'GET', `/flags/${key}?environment=production`)

test('the switch and the percentage of a flag are one change', async () => {
  await createReady('slots')
  const page = await mesh.open(0, '/ui/flags/slots?env=production')
  await enter(page, '5')
  await page.getByRole('switch').click()
  await page.getByText('on after you save').waitFor()
  await page.getByText('5% of users switch to').waitFor()
  expect(await page.getByRole('dialog').count()).toBe(0)
  expect(await production('slots')).toMatchObject({ enabled: false })
  expect(await accessibilityFaults(page)).toEqual([])
  // Switching back leaves only the percentage.
  await page.getByRole('switch').click()
  await page.getByText('1 unsaved change', { exact: true }).waitFor()
  await page.getByRole('switch').click()
  await page.getByRole('button', { name: 'Save and turn on in production' }).click()
  await page
    .getByText(/\. Saved$/)
    .first()
    .waitFor()
  expect(await production('slots')).toMatchObject({
    enabled: true,
    fallthrough: { rollout: { weights: [{ variation: 'on', weight: 500 }, { weight: 9_500 }] } },
  })
  // Without unsaved changes, the switch works immediately.
  await page.getByRole('switch').click()
  await page.getByText('slots is off in production').waitFor()
  expect(page.faults).toEqual([])
})

test('the switch works immediately in an environment without unsaved changes', async () => {
  await createReady('other')
  const page = await mesh.open(0, '/ui/flags/other?env=production')
  await enter(page, '5')
  await page.getByLabel('Environment').selectOption('staging')
  await page.getByRole('switch').click()
  await page.getByText('other is on in staging').waitFor()
  expect(await production('other')).toMatchObject({ enabled: false, fallthrough: { variation: 'on' } })
  await page.getByText('1 unsaved change', { exact: true }).waitFor()
})

test('the dialogs of the list name the unsaved changes that they leave out', async () => {
  await createReady('listed')
  const page = await mesh.open(0, '/ui/flags/listed?env=production')
  await enter(page, '5')
  await page.getByRole('link', { name: 'Flags, home' }).click()
  await page.getByRole('switch', { name: 'listed in production' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByText('Your unsaved change to 5% is not included.').waitFor()
  await page.keyboard.press('Escape')
  await page.getByLabel('Select listed', { exact: true }).check()
  await page.getByRole('button', { name: 'Turn on in production' }).click()
  await dialog.getByText('Your unsaved change to 5% is not included.').waitFor()
  await dialog.getByRole('link', { name: 'listed' }).click()
  await page.getByRole('button', { name: 'Save to production' }).waitFor()
  expect(await page.getByRole('dialog').count()).toBe(0)
})

test('the button to save stays in the window at every width and on every tab', async () => {
  await createReady('visible')
  const sizes = [desktop, { viewport: { width: 1024, height: 768 } }, phone]
  for (const options of sizes) {
    const page = await mesh.open(0, '/ui/flags/visible?env=production', options)
    await enter(page, '60')
    const save = page.getByRole('button', { name: 'Save to production' })
    for (const tab of ['Targeting', 'History', 'JSON']) {
      await page.getByRole('link', { name: tab, exact: true }).click()
      await save.waitFor()
      const box = await save.boundingBox()
      const { width = 0, height = 0 } = page.viewportSize() ?? {}
      expect([tab, width, box && box.x >= 0 && box.x + box.width <= width && box.y + box.height <= height]).toEqual([
        tab,
        width,
        true,
      ])
    }
    await page.getByRole('button', { name: 'Review' }).click()
    await page.locator('ins', { hasText: '60% on' }).waitFor()
    expect(await accessibilityFaults(page)).toEqual([])
    await page.getByRole('button', { name: 'Discard' }).click()
    await save.waitFor({ state: 'detached' })
  }
})
