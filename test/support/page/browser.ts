import { existsSync, readFileSync, statfsSync } from 'node:fs'
import { type Browser, chromium, type Page } from 'playwright-core'

/** The headless shell has no user interface of its own, and takes half the processor time of the other programs. */
const names = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome']
const places = names.map((name) => `/usr/bin/${name}`)
/** FLAGS_CHROMIUM overrides the path. */
const chromiumPath = [process.env.FLAGS_CHROMIUM, ...places].find((path) => path && existsSync(path))

/** The reason to skip browser tests, or undefined if Chromium is installed. */
export const whyNoBrowser =
  chromiumPath === undefined
    ? 'no Chromium is installed (apt-get install chromium-headless-shell, or FLAGS_CHROMIUM=PATH)'
    : undefined

/** Options of Chromium that save processor time. They change neither the layout nor the results of scripts. */
const frugalOptions = [
  // Chromium draws in software either way. These save the emulation of a GPU, and two processes.
  '--disable-gpu',
  '--disable-software-rasterizer',
  '--in-process-gpu',
  '--enable-features=NetworkServiceInProcess2',
  // Without memory for tiles, Chromium computes layout and paint order but no pixels. Screenshots are empty.
  '--force-gpu-mem-available-mb=0',
  // One process for each context instead of two for each tab. The rules for origins stay the same.
  '--disable-site-isolation-trials',
  '--renderer-process-limit=1',
  // A tab lives for seconds, so optimized code does not repay its compilation.
  '--js-flags=--max-opt=1 --single-threaded --min-semi-space-size=8',
]

/** Containers have 64 MB of shared memory by default, and tabs crash without enough of it. */
const sharedBytesMin = 2 ** 30

function hasSharedMemory(): boolean {
  if (!existsSync('/dev/shm')) return false
  const { bavail, bsize } = statfsSync('/dev/shm')
  return bavail * bsize >= sharedBytesMin
}

/** Starts a headless Chromium. It reaches only loopback, even if the machine has a proxy. */
export function startBrowser(): Promise<Browser> {
  // Benchmarks and pictures need the browser as users have it.
  const isTest = process.env.VITEST !== undefined
  return chromium.launch({
    executablePath: chromiumPath,
    args: ['--no-sandbox', '--no-proxy-server', ...(isTest ? frugalOptions : [])],
    // With this option of Playwright, the processes of Chromium share memory through files on the disk.
    ignoreDefaultArgs: isTest && hasSharedMemory() ? ['--disable-dev-shm-usage'] : [],
  })
}

interface Violation {
  readonly id: string
  readonly nodes: readonly { readonly html: string; readonly failureSummary?: string }[]
}

/** The minified build has the same rules in less than half the size. */
const axeSource = readFileSync(new URL(import.meta.resolve('axe-core/axe.min.js')), 'utf8')

const levels = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa']

/**
 * Returns the violations of WCAG 2.2 A and AA on the current page, or only those of the given axe rules, one text each.
 */
export async function accessibilityFaults(page: Page, rules: readonly string[] = levels): Promise<string[]> {
  if (await page.evaluate('window.axe === undefined')) await page.evaluate(`${axeSource}\n;undefined`)
  // axe runs the rule for the size of targets only on request.
  const size = { 'target-size': { enabled: rules === levels } }
  // Without this option, axe also describes all elements without faults, which takes as long as the rules.
  const options = { runOnly: rules, rules: size, resultTypes: ['violations'] }
  const run = `axe.run(document, ${JSON.stringify(options)})`
  const { violations } = (await page.evaluate(run)) as { violations: readonly Violation[] }
  return violations.flatMap(({ id, nodes }) =>
    nodes.map(({ html, failureSummary }) => `${id}: ${html}\n${failureSummary}`),
  )
}
