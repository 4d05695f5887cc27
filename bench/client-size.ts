import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { build } from 'vite'
import { type Manifest, readJson } from '../scripts/pack/manifest.ts'
import { run } from '../scripts/pack/run.ts'
import { bytesAtStart } from './support/bytes-at-start.ts'
import { publish, tenth } from './support/report.ts'

/**
 * Measures what a web page downloads before it can evaluate, with the packed TypeScript client and with the browser
 * clients of other servers: bundled by Vite and compressed with gzip. Code that a client loads on demand does not
 * count. `node bench/client-size.ts`
 */

const root = join(import.meta.dirname, '..')
const packed = join(root, 'dist/flags-mesh-client/lib')
const installed = join(root, 'node_modules')

interface Client {
  readonly name: string
  /** True if the page contains the rules and evaluates them. */
  readonly local: boolean
  /** A typical use. */
  readonly page: string
}

const own: readonly Client[] = [
  {
    name: 'FlagsClient',
    local: true,
    page: `import { FlagsClient } from '${packed}/index.js'
    const flags = await FlagsClient.connect({ urls: ['x'] })
    console.log(flags.isEnabled('a'))`,
  },
  {
    name: 'RemoteFlagsClient',
    local: false,
    page: `import { RemoteFlagsClient } from '${packed}/remote.js'
    const flags = await RemoteFlagsClient.connect({ urls: ['x'], context: {} })
    console.log(flags.isEnabled('a'))`,
  },
  {
    name: 'FlagsSnapshot',
    local: false,
    page: `import { FlagsSnapshot } from '${packed}/snapshot.js'
    console.log(new FlagsSnapshot(window.snapshot).isEnabled('a'))`,
  },
]

/** Clients of other servers. Their names are those of their packages. */
const others: readonly Client[] = [
  {
    name: '@growthbook/growthbook',
    local: true,
    page: `import { GrowthBook } from '${installed}/@growthbook/growthbook'
    const flags = new GrowthBook({ apiHost: 'x', clientKey: 'x' })
    await flags.init()
    console.log(flags.isOn('a'))`,
  },
  {
    name: 'unleash-proxy-client',
    local: false,
    page: `import { UnleashClient } from '${installed}/unleash-proxy-client'
    const flags = new UnleashClient({ url: 'x', clientKey: 'x', appName: 'x' })
    await flags.start()
    console.log(flags.isEnabled('a'))`,
  },
  {
    name: 'launchdarkly-js-client-sdk',
    local: false,
    page: `import { initialize } from '${installed}/launchdarkly-js-client-sdk'
    const flags = initialize('x', { key: 'u' })
    await flags.waitForInitialization()
    console.log(flags.variation('a', false))`,
  },
  {
    name: '@launchdarkly/js-client-sdk',
    local: false,
    page: `import { createClient } from '${installed}/@launchdarkly/js-client-sdk'
    const flags = createClient('x', { kind: 'user', key: 'u' })
    await flags.start()
    console.log(flags.variation('a', false))`,
  },
  {
    name: '@openfeature/ofrep-web-provider',
    local: false,
    page: `import { OpenFeature } from '${installed}/@openfeature/web-sdk'
    import { OFREPWebProvider } from '${installed}/@openfeature/ofrep-web-provider'
    await OpenFeature.setProviderAndWait(new OFREPWebProvider({ baseUrl: 'x' }))
    console.log(OpenFeature.getClient().getBooleanValue('a', false))`,
  },
]

async function kilobytesOf(page: string): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'flags-page-'))
  try {
    const input = join(folder, 'page.js')
    writeFileSync(input, page)
    await build({
      root: folder,
      configFile: false,
      logLevel: 'warn',
      build: { outDir: 'built', target: 'es2022', modulePreload: false, rolldownOptions: { input } },
    })
    const assets = join(folder, 'built/assets')
    const entry = readdirSync(assets).find((name) => name.startsWith('page')) ?? ''
    return tenth(bytesAtStart(assets, entry) / 1_024)
  } finally {
    rmSync(folder, { recursive: true })
  }
}

run(process.execPath, [join(root, 'scripts/pack/main.ts')], root)
const sizes: { name: string; version?: string; local: boolean; kb: number }[] = []
for (const { name, local, page } of own) sizes.push({ name, local, kb: await kilobytesOf(page) })
for (const { name, local, page } of others) {
  const { version } = readJson<Manifest>(join(installed, name, 'package.json'))
  sizes.push({ name, version, local, kb: await kilobytesOf(page) })
}
publish('client-size', { sizes })
process.exit()
