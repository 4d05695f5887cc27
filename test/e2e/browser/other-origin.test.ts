import type { ChildProcess } from 'node:child_process'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { build, type Rolldown } from 'vite'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type NodeProcess, spawnMain, whenReady } from '../../support/cluster/launch.ts'
import { until } from '../../support/cluster/until.ts'
import { startBrowser } from '../../support/page/browser.ts'

const root = join(import.meta.dirname, '../../..')
const adminKey = 'an-admin-key-for-tests'
const names = ['page', 'page-remote', 'page-openfeature']
const flag = { key: 'new-checkout', enabled: true, overrides: { targetingKey: { 'user-1': 'off', 'user-2': 'on' } } }

/** Two nodes that require API keys, and a separate server with the pages of `docs/examples/`. */
let nodes: readonly NodeProcess[] = []
let browser: Browser
let site: Server | undefined
let place = ''
const children: ChildProcess[] = []

beforeAll(async () => {
  const cluster = `pages-${process.pid}`
  const options = ['--host', '127.0.0.1', '--port', '0', '--mesh-port', '0', '--cluster', cluster]
  for (const _ of [0, 1])
    children.push(spawnMain([...options, '--data-dir', ':memory:'], { env: { FLAGS_ADMIN_KEY: adminKey } }))
  nodes = await Promise.all(children.map((child) => whenReady(child)))
  browser = await startBrowser()
  expect((await call(0, 'POST', '/flags', flag)).status).toBe(201)
  await until('the nodes have met', async () => (await call(1, 'GET', '/flags/new-checkout')).status === 200 || null)
  const key = await call(0, 'POST', '/keys?ack=all', { name: 'page', role: 'evaluate', browser: true })
  site = await serve(await bundle({ url: nodes[0]?.url, key: key.body.secret }))
  place = `http://127.0.0.1:${(site.address() as AddressInfo).port}`
})
afterAll(async () => {
  await browser?.close()
  site?.close()
  for (const child of children) child.kill('SIGKILL')
})

async function call(node: number, method: string, path: string, body?: object) {
  const response = await fetch(`${nodes[node]?.url}${path}`, {
    method,
    headers: { 'x-api-key': adminKey, 'content-type': 'application/json' },
    ...(body && { body: JSON.stringify(body) }),
  })
  return { status: response.status, body: (await response.json()) as Record<string, unknown> }
}

/** Builds the pages with Vite, as their users do. */
async function bundle({ url, key }: { readonly url: unknown; readonly key: unknown }): Promise<Map<string, string>> {
  const pages = names.map((name) => join(root, `docs/examples/${name}.html`))
  const built = await build({
    root: join(root, 'docs/examples'),
    configFile: false,
    logLevel: 'warn',
    resolve: {
      alias: {
        'flags-mesh-client/remote': join(root, 'src/sdk/remote.ts'),
        'flags-mesh-client': join(root, 'src/sdk/index.ts'),
      },
    },
    define: {
      'import.meta.env.VITE_FLAGS_URL': JSON.stringify(url),
      'import.meta.env.VITE_FLAGS_KEY': JSON.stringify(key),
    },
    build: { write: false, target: 'es2022', rolldownOptions: { input: pages } },
  })
  const { output } = built as Rolldown.RolldownOutput
  return new Map(output.map((file) => [`/${file.fileName}`, file.type === 'chunk' ? file.code : String(file.source)]))
}

async function serve(files: ReadonlyMap<string, string>): Promise<Server> {
  const server = createServer(({ url = '' }, response) => {
    response.setHeader('content-type', url.endsWith('.html') ? 'text/html' : 'text/javascript')
    // Browsers also request an icon.
    response.writeHead(files.has(url) ? 200 : 204).end(files.get(url))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return server
}

test.for(names)(
  'a page of another origin follows what is changed at another node, where keys are in force: %s',
  async (name) => {
    await call(1, 'PUT', '/flags/new-checkout', flag)
    const page = await browser.newPage()
    page.setDefaultTimeout(60_000)
    const faults: string[] = []
    page.on('pageerror', (error) => faults.push(String(error)))
    page.on('console', (message) => void (message.type() === 'error' && faults.push(message.text())))
    const isStream = /\/stream(\/results)?\?/
    const streams: number[] = []
    page.on('response', (response) => void (isStream.test(response.url()) && streams.push(response.status())))
    await page.goto(`${place}/${name}.html`)
    await page.getByText('The old checkout').waitFor()
    // Waits until the stream is open, so that the next change arrives on it and not in a response to polling.
    await expect.poll(() => streams).toContain(200)
    await call(1, 'PATCH', '/flags/new-checkout', { overrides: { targetingKey: { 'user-1': 'on' } } })
    await page.getByText('The new checkout').waitFor()
    expect(faults).toEqual([])
    await page.close()
  },
)

test('what a page evaluated is counted if the user leaves it at once', async () => {
  const countedAt = async (node: number) =>
    Number((await call(node, 'GET', '/flags/new-checkout/usage')).body.evaluations)
  // Either node can receive the report, and sends it to the other later.
  const counted = async () => Math.max(await countedAt(0), await countedAt(1))
  const before = await counted()
  const page = await browser.newPage()
  await page.goto(`${place}/page.html`)
  await page.getByText('checkout').waitFor()
  await page.goto('about:blank')
  await expect.poll(counted, { timeout: 10_000 }).toBeGreaterThan(before)
})
