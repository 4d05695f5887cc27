import { once } from 'node:events'
import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { startBrowser } from '../../support/page/browser.ts'
import { startNodeWithFlags } from './client-program.ts'
import { emptyProject, install, launch, tarballOf } from './empty-project.ts'

const examples = join(import.meta.dirname, '../../../docs/examples')
const somebody = { 'x-user-id': 'user-1', 'x-country': 'FR' }

test('the services of the documentation evaluate for the user of each request', async () => {
  const folder = emptyProject()
  await install(folder, tarballOf('flags-mesh-client'), 'express@5.3.0', 'fastify@5.12.8')
  const node = await startNodeWithFlags()

  /** Starts an example. Returns the URL that it prints. */
  async function start(name: string): Promise<string> {
    copyFileSync(join(examples, name), join(folder, name))
    const service = launch(folder, 'env', `FLAGS_URL=${node}`, 'PORT=0', process.execPath, name)
    const ended = once(service, 'close').then(() => Promise.reject(new Error(`${name} ended before it was ready`)))
    const [url] = (await Promise.race([once(service.stdout ?? service, 'data'), ended])) as [Buffer]
    return String(url).trim()
  }
  const read = async (url: string, headers: Record<string, string>) => (await fetch(url, { headers })).text()

  for (const name of ['express.js', 'fastify.js', 'server-rendering.js']) {
    const url = await start(name)
    expect(await read(url, somebody)).toContain('The old checkout')
    expect(await read(url, { ...somebody, 'x-country': 'DE' })).toContain('The new checkout')
    if (name !== 'server-rendering.js') continue
    const browser = await startBrowser()
    try {
      const page = await browser.newPage({ extraHTTPHeaders: somebody })
      await page.goto(url)
      await page.getByText('good day').waitFor()
    } finally {
      await browser.close()
    }
  }
})
