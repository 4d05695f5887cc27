import { mkdirSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { until } from '../test/support/cluster/until.ts'
import { whyNoBrowser } from '../test/support/page/browser.ts'
import { desktop, PageMesh, phone, type Tab } from '../test/support/page/page-mesh.ts'
import { startReleases } from '../test/support/page/releases.ts'

/**
 * Draws the dashboard screenshots in docs/images, each light and dark, from a mesh of five real nodes: `npm run
 * pictures`. Requires Chromium and the font Inter (Debian: fonts-inter), which resembles the font of most desktops.
 */
const target = join(import.meta.dirname, '../docs/images')
const adminKey = 'an-admin-key-for-the-pictures'
type Colors = 'light' | 'dark'

/** Recent changes, each by a user with their own API key. */
const changes: readonly (readonly [who: string, node: number, method: string, path: string, body: object])[] = [
  [
    'jonas',
    2,
    'POST',
    '/flags/tax-service/rollout?environment=production&reason=no%20wrong%20rates%20so%20far',
    { percentage: 20 },
  ],
  [
    'mira',
    1,
    'POST',
    '/flags/new-checkout/rollout?environment=production&reason=fewer%20carts%20abandoned',
    { percentage: 30 },
  ],
  [
    'amara',
    4,
    'PATCH',
    '/flags/kill-third-party-chat?environment=production&reason=vendor%20is%20down',
    { enabled: false },
  ],
]

async function main(): Promise<void> {
  if (whyNoBrowser !== undefined) throw new Error(`There are no pictures without a browser: ${whyNoBrowser}.`)
  mkdirSync(target, { recursive: true })
  process.env.FONTCONFIG_FILE = fontConfig()
  const mesh = await PageMesh.start(5, adminKey)
  try {
    await mesh.importShop()
    await mesh.call(0, 'POST', '/init', { environments: ['staging', 'production'] })
    const secrets = new Map<string, string>()
    for (const name of ['jonas', 'mira', 'amara', 'you'])
      secrets.set(name, String((await mesh.call(0, 'POST', '/keys', { name, role: 'admin' })).secret))
    await mesh.settle()
    for (const [who, node, method, path, body] of changes) await mesh.call(node, method, path, body, secrets.get(who))
    await mesh.settle()
    const key = secrets.get('you') as string
    await drawDesktop(await openWith(mesh, key, desktop))
    await drawStale(mesh, await openWith(mesh, key, desktop))
    await startReleases(mesh)
    await drawPhone(await openWith(mesh, key, phone))
    await drawReleases(await openWith(mesh, key, desktop))
  } finally {
    await mesh.stop()
  }
}

async function openWith(mesh: PageMesh, key: string, look: typeof desktop): Promise<Tab> {
  const page = await mesh.open(0, '/?env=production', { ...look, deviceScaleFactor: 1.5 })
  await page.getByLabel('API key').fill(key)
  await page.getByRole('button', { name: 'Log in' }).click()
  await page.getByText('5 of 5 nodes in sync').first().waitFor()
  return page
}

async function drawDesktop(page: Tab): Promise<void> {
  await page.getByRole('link', { name: 'new-checkout' }).waitFor()
  await draw(page, 'flags')

  await page.getByRole('link', { name: 'new-checkout' }).click()
  await page.getByRole('slider').fill('50')
  await page.getByLabel('Reason').fill('half of all from today')
  await page.getByText(/gets 50% on/).waitFor()
  await draw(page, 'flag')

  await page.getByRole('button', { name: 'Save to production' }).click()
  await page
    .getByText(/Saved on 5 nodes/)
    .first()
    .waitFor()
  await page.getByRole('link', { name: 'History' }).click()
  await page.getByText('“half of all from today”').waitFor()
  await draw(page, 'history', ['light'])

  await page.getByRole('link', { name: 'Playground' }).click()
  await page.getByLabel('User key').fill('user-7')
  await page.getByRole('button', { name: 'Evaluate' }).click()
  await page.getByText('Individual target').first().waitFor()
  await draw(page, 'why', ['light'])

  await page.getByRole('link', { name: 'Cluster' }).click()
  await page.getByText('5 Healthy').waitFor()
  await draw(page, 'mesh')
}

/** Draws flags without evaluations for 30 days. The days are seconds here, because the mesh is only seconds old. */
async function drawStale(mesh: PageMesh, page: Tab): Promise<void> {
  const days = 30 / 86_400
  await page.route(/reports\/stale/, (route) =>
    route.continue({ url: route.request().url().replace('days=30', `days=${days}`) }),
  )
  // A flag whose removal date has passed is stale from the start.
  await until('flags are old enough to be unused', async () => {
    const report = (await mesh.call(0, 'GET', `/reports/stale?days=${days}`)) as { flags: { reasons: string[] }[] }
    return report.flags.some(({ reasons }) => reasons.includes('unused')) || null
  })
  const { flags } = (await mesh.call(0, 'GET', '/flags')) as { flags: { key: string }[] }
  const { secret } = await mesh.call(0, 'POST', '/keys', { name: 'orders-api', role: 'evaluate' })
  // Every fourth flag stays unused.
  for (const { key } of flags.filter((_, index) => index % 4 > 0)) {
    const path = `/flags/${key}/evaluate?environment=production&user_id=`
    await Promise.all(
      Array.from({ length: 40 }, (_, user) => mesh.call(0, 'GET', `${path}user-${user}`, undefined, String(secret))),
    )
  }
  await page.getByRole('link', { name: 'Stale flags' }).click()
  await page.getByText('Not evaluated').first().waitFor()
  await draw(page, 'stale', ['light'])
}

async function drawPhone(page: Tab): Promise<void> {
  await page.getByRole('link', { name: 'Recent changes' }).click()
  await page.getByText('“vendor is down”').waitFor()
  await draw(page, 'now')
}

async function drawReleases(page: Tab): Promise<void> {
  await page.getByRole('link', { name: 'one-click-reorder' }).click()
  await page.getByRole('button', { name: 'Release…' }).click()
  await page.getByRole('list', { name: 'Plan' }).waitFor()
  await draw(page, 'release', ['light'])
  await page.keyboard.press('Escape')
  await page.getByRole('link', { name: 'Rollouts' }).click()
  await page.getByText(/^error: No regression/).waitFor()
  await draw(page, 'rollouts', ['light'])
}

/** Takes a screenshot of the current page without hover effects. */
async function draw(page: Page, name: string, colors: readonly Colors[] = ['light', 'dark']): Promise<void> {
  await page.mouse.move(0, 0)
  for (const colorScheme of colors) {
    await page.emulateMedia({ colorScheme })
    const bytes = await asWebp(page, await page.screenshot())
    writeFileSync(join(target, `${name}-${colorScheme}.webp`), bytes)
    console.log(`${name}-${colorScheme}.webp ${Math.ceil(bytes.length / 1_024)} KiB`)
  }
}

/** Encodes the image in Chromium, without an image package. It is a third as large as a PNG. */
async function asWebp(page: Page, png: Buffer): Promise<Buffer> {
  const blank = await page.context().newPage()
  const url = `data:image/png;base64,${png.toString('base64')}`
  const packed = await blank.evaluate(`(async () => {
    const picture = new Image()
    picture.src = ${JSON.stringify(url)}
    await picture.decode()
    const canvas = document.createElement('canvas')
    canvas.width = picture.width
    canvas.height = picture.height
    canvas.getContext('2d').drawImage(picture, 0, 0)
    return canvas.toDataURL('image/webp', 0.8)
  })()`)
  await blank.close()
  return Buffer.from(String(packed).split(',')[1] as string, 'base64')
}

/** Returns a fontconfig file that replaces the default system font with Inter. */
function fontConfig(): string {
  const path = join(tmpdir(), 'flags-pictures-fonts.conf')
  const prefer = (name: string) =>
    `<match target="pattern"><test name="family"><string>${name}</string></test>` +
    '<edit name="family" mode="prepend" binding="strong"><string>Inter</string></edit></match>'
  writeFileSync(
    path,
    `<?xml version="1.0"?><!DOCTYPE fontconfig SYSTEM "fonts.dtd"><fontconfig><include>/etc/fonts/fonts.conf</include>
    ${prefer('system-ui')}${prefer('sans-serif')}</fontconfig>`,
  )
  return path
}

await main()
