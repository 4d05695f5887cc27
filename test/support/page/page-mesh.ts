import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser, BrowserContext, BrowserContextOptions, Page } from 'playwright-core'
import { ask, convergence } from '../cluster/api.ts'
import { builtServer } from '../cluster/built-server.ts'
import { type NodeProcess, spawnMain, whenReady } from '../cluster/launch.ts'
import { startBrowser } from './browser.ts'
import { shop } from './shop.ts'

export const desktop: BrowserContextOptions = { viewport: { width: 1440, height: 900 } }
export const phone: BrowserContextOptions = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true }

/** A browser tab with the exceptions that the page has thrown. */
export type Tab = Page & { readonly faults: readonly string[] }

interface MeshSettings {
  /** Variables of all nodes. */
  readonly env?: NodeJS.ProcessEnv
  /** HTTP ports of the first nodes. Default: any. */
  readonly ports?: readonly number[]
}

let isPageBuilt = false

/** Builds the page if its sources have changed. Checks once per process, because the check reads all sources. */
function buildPage(): void {
  if (!isPageBuilt) execFileSync(process.execPath, [join(import.meta.dirname, '../../../scripts/build.mjs'), 'page'])
  isPageBuilt = true
}

/** Real nodes and a browser that opens their dashboards. */
export class PageMesh {
  readonly nodes: NodeProcess[] = []
  readonly #directory = mkdtempSync(join(tmpdir(), 'flags-page-'))
  readonly #cluster = `page-${process.pid}-${Math.random().toString(36).slice(2, 8)}`
  readonly #browser: Browser
  readonly #adminKey: string | undefined
  readonly #env: NodeJS.ProcessEnv
  readonly #contexts: BrowserContext[] = []

  private constructor(browser: Browser, adminKey: string | undefined, env: NodeJS.ProcessEnv) {
    this.#browser = browser
    this.#env = env
    this.#adminKey = adminKey
  }

  /** Starts `count` nodes. With an admin key, they require API keys. */
  static async start(count: number, adminKey?: string, { env = {}, ports = [] }: MeshSettings = {}): Promise<PageMesh> {
    buildPage()
    const mesh = new PageMesh(await startBrowser(), adminKey, env)
    const start = (_: unknown, index: number) => mesh.#startNode(index, String(ports[index] ?? 0))
    mesh.nodes.push(...(await Promise.all(Array.from({ length: count }, start))))
    await mesh.settle()
    return mesh
  }

  #startNode(index: number, port: string): Promise<NodeProcess> {
    const place = ['--host', '127.0.0.1', '--port', port, '--mesh-port', '0', '--cluster', this.#cluster]
    const own = ['--name', `node-${index}`, '--data-dir', join(this.#directory, String(index))]
    return whenReady(
      spawnMain([...place, ...own], { program: builtServer, env: { ...this.#env, FLAGS_ADMIN_KEY: this.#adminKey } }),
    )
  }

  node(index: number): NodeProcess {
    return this.nodes[index] as NodeProcess
  }

  /** Restarts an ended node on its data directory and its ports. */
  async restart(index: number): Promise<void> {
    this.nodes[index] = await this.#startNode(index, new URL(this.node(index).url).port)
  }

  /**
   * Calls the API of a node without the page, by default with the admin key. Throws if the node rejects the request.
   */
  async call(
    index: number,
    method: string,
    path: string,
    body?: unknown,
    key = this.#adminKey,
  ): Promise<Record<string, unknown>> {
    const response = await ask(this.node(index), method, path, body, key)
    if (!response || response.status >= 400) throw new Error(`${method} ${path}: ${JSON.stringify(response)}`)
    return response.body
  }

  /** Waits until all nodes see each other and hold the same ruleset. */
  async settle(): Promise<void> {
    await convergence(this.nodes, this.#adminKey)
  }

  /** Replaces all flags with those of the shop. */
  async importShop(): Promise<void> {
    await this.call(0, 'POST', '/import?mode=replace', shop)
    await this.settle()
  }

  /** Opens a path of the dashboard of a node. */
  async open(index: number, path = '/', options = desktop): Promise<Tab> {
    const context = await this.#browser.newContext({ reducedMotion: 'reduce', ...options })
    this.#contexts.push(context)
    const page = await context.newPage()
    // Under load, a click on a page with 10,000 rules takes half a minute.
    page.setDefaultTimeout(Number(process.env.FLAGS_BROWSER_TIMEOUT_MS ?? 120_000))
    const faults: string[] = []
    page.on('pageerror', (error) => faults.push(String(error.stack)))
    await page.goto(this.node(index).url + path)
    return Object.assign(page, { faults })
  }

  /** Open tabs stream changes from their node, which costs time. */
  async closeTabs(): Promise<void> {
    await Promise.all(this.#contexts.splice(0).map((context) => context.close()))
  }

  async stop(): Promise<void> {
    await this.#browser.close()
    await Promise.all(this.nodes.map((node) => node.end('SIGKILL')))
    rmSync(this.#directory, { recursive: true, force: true })
  }
}
