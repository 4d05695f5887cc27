import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { metric } from '../test/support/cluster/api.ts'
import { whyNoBrowser } from '../test/support/page/browser.ts'
import { PageMesh, type Tab } from '../test/support/page/page-mesh.ts'
import { manyFlags } from '../test/support/page/shop.ts'
import { publish, spread, tenth } from './support/report.ts'

/**
 * Measures the dashboard with 1,000 flags in Chromium, on one of three nodes: the time to load, the time until a change
 * on another node appears, the node's processor time for an idle page, and the tab's memory after 100,000 changes. A
 * storm is an import that changes all flags. `--storms 0` measures only loading.
 * `node bench/page.ts [--loads 10] [--changes 50] [--storms 100]`
 */
const { values } = parseArgs({
  options: {
    loads: { type: 'string', default: '10' },
    changes: { type: 'string', default: '50' },
    storms: { type: 'string', default: '100' },
  },
})
const flagsCount = 1_000
const quietMs = 10_000

if (whyNoBrowser !== undefined) throw new Error(`The page is measured in a browser: ${whyNoBrowser}.`)
const mesh = await PageMesh.start(3)
try {
  await mesh.call(0, 'POST', '/import', manyFlags(flagsCount))
  await mesh.settle()
  const loads: { paint: number; ready: number }[] = []
  for (let i = 0; i < Number(values.loads); i++) loads.push(await load())
  const result = {
    gzipKb: tenth(sizeOf('.gz') / 1_000),
    brotliKb: tenth(sizeOf('.br') / 1_000),
    firstPaintMs: spread(loads.map(({ paint }) => paint)),
    interactiveMs: spread(loads.map(({ ready }) => ready)),
    ...(Number(values.storms) > 0 && (await measureOpenPage())),
  }
  publish('page', result)
} finally {
  await mesh.stop()
}

async function measureOpenPage(): Promise<object> {
  const idle = await nodeCpuPercent()
  const page = await mesh.open(0)
  await page.getByText('1,000 flags', { exact: true }).waitFor()
  const watched = await nodeCpuPercent()
  const changes: number[] = []
  for (let i = 0; i < Number(values.changes); i++) changes.push(await change(page, i))
  const heapMb = await heapsAround(page, Number(values.storms))
  return { changeMs: spread(changes), nodeCpuPercent: tenth(watched - idle), heapMb }
}

/** Returns the number of bytes that a browser fetches before it displays anything. */
function sizeOf(ending: string): number {
  const built = join(import.meta.dirname, '../dist/dashboard')
  const page = readFileSync(join(built, 'index.html'), 'utf8')
  const files = readdirSync(built, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith(ending))
  const names = files.filter((name) => name.startsWith('index.html') || page.includes(name.slice(0, -ending.length)))
  return names.reduce((sum, name) => sum + statSync(join(built, name)).size, 0)
}

/** Loads the page without a cache. Returns the milliseconds to the first paint, and until the flags are usable. */
async function load(): Promise<{ paint: number; ready: number }> {
  const page = await mesh.open(0)
  await page.locator('tbody .key').first().waitFor()
  const measured = await page.evaluate(`({
    paint: performance.getEntriesByName('first-contentful-paint')[0].startTime,
    ready: performance.now(),
  })`)
  await mesh.closeTabs()
  return measured as { paint: number; ready: number }
}

/** Returns the milliseconds from sending a change to another node until the page displays it. */
async function change(page: Tab, turn: number): Promise<number> {
  const text = `${(turn % 89) + 10}.5%`
  const seen = page.evaluate(`new Promise((resolve, reject) => {
    setTimeout(reject, 30_000, new Error('it did not show in 30 s'))
    const look = () => document.querySelector('tbody').textContent.includes(${JSON.stringify(text)}) && resolve(Date.now())
    new MutationObserver(look).observe(document.querySelector('tbody'), { subtree: true, childList: true, characterData: true })
  })`)
  const key = await page.locator('tr:has(td.p [aria-checked=true]) .key').first().textContent()
  const sentMs = Date.now()
  await mesh.call(1, 'POST', `/flags/${key}/rollout?environment=production`, { percentage: (turn % 89) + 10.5 })
  const shownMs = Number(await seen)
  // Separates the changes, because the page reads changes within 100 ms together.
  await delay(150)
  return shownMs - sentMs
}

/** Returns the node's use of one core over some seconds without changes, in percent. */
async function nodeCpuPercent(): Promise<number> {
  const usedS = () => metric(mesh.node(0), 'process_cpu_seconds_total')
  const before = await usedS()
  await delay(quietMs)
  return (((await usedS()) - before) / quietMs) * 100_000
}

/**
 * Returns the JavaScript heap in megabytes after garbage collection, before and after `storms` changes of all flags.
 */
async function heapsAround(page: Tab, storms: number): Promise<{ before: number; after: number; changes: number }> {
  const before = await heapMb(page)
  for (let storm = 0; storm < storms; storm++) {
    const { flags } = manyFlags(flagsCount)
    await mesh.call(1, 'POST', '/import', { flags: flags.map((flag) => ({ ...flag, description: `storm ${storm}` })) })
  }
  await mesh.settle()
  await page.getByRole('button', { name: '1,000 updated. Refresh' }).click()
  return { before, after: await heapMb(page), changes: storms * flagsCount }
}

async function heapMb(page: Tab): Promise<number> {
  const session = await page.context().newCDPSession(page)
  await session.send('HeapProfiler.enable')
  await session.send('HeapProfiler.collectGarbage')
  const { usedSize } = await session.send('Runtime.getHeapUsage')
  await session.detach()
  return tenth(usedSize / 1_000_000)
}
