import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { freeTcpPort } from '../../../scripts/cluster/free-ports.ts'
import { startBrowser } from '../../support/page/browser.ts'
import { call } from '../one-server/testbed.ts'
import { emptyProject, install, runOrThrow } from '../packages/empty-project.ts'
import { recipes, startFlags, startHost } from './testbed.ts'

async function projectWith(url: string, ...packages: readonly string[]): Promise<string> {
  const folder = emptyProject()
  writeFileSync(join(folder, 'client.tgz'), await (await fetch(`${url}/client.tgz`)).bytes())
  await install(folder, './client.tgz', ...packages)
  return folder
}

test('a worker in workerd is current, reports, and answers without a node', async () => {
  const [flags, port] = [await startFlags(), await freeTcpPort()]
  const folder = await projectWith(flags.node.url, 'workerd@1.20261211.1', 'esbuild@0.28.2')
  cpSync(join(recipes, 'worker.js'), join(folder, 'worker.js'))
  await runOrThrow(folder, 'node_modules/.bin/esbuild', 'worker.js', '--bundle', '--format=esm', '--outfile=main.js')
  const bindings = Object.entries(flags.env).map(([name, text]) => `(name = "${name}", text = "${text}")`)
  const worker = `modules = [(name = "main", esModule = embed "main.js")], compatibilityDate = "2026-12-01"`
  writeFileSync(
    join(folder, 'config.capnp'),
    `using Workerd = import "/workerd/workerd.capnp";
    const config :Workerd.Config = (
      services = [(name = "main", worker = (${worker}, bindings = [${bindings}])), (name = "internet", network = (allow = ["local"]))],
      sockets = [(name = "http", address = "127.0.0.1:${port}", service = "main")]);`,
  )
  startHost(['node_modules/.bin/workerd', 'serve', 'config.capnp'], folder, {})
  const visit = async () => (await fetch(`http://127.0.0.1:${port}/${crypto.randomUUID()}`)).text()
  const visitTogether = async () => [...new Set(await Promise.all(Array.from({ length: 20 }, visit)))]
  await expect.poll(visit).toBe('on')
  expect(await visitTogether()).toEqual(['on'])
  await flags.turnOff()
  expect(await visitTogether()).toEqual(['off'])
  await expect.poll(flags.evaluations).toBe(41)
  await call(flags.node, 'PATCH', '/flags/pay', { enabled: true })
  expect(await visit()).toBe('on')
  await flags.node.end('SIGKILL')
  expect(await visitTogether()).toEqual(['on'])
})

test('middleware, pages and components of Next.js are off after the receipt, and hydrate without an error', async () => {
  const [flags, port] = [await startFlags(), await freeTcpPort()]
  const packages = ['next@16.5.2', 'react@19.3.1', 'react-dom@19.3.1', '@openfeature/react-sdk@1.4.1']
  const folder = await projectWith(flags.node.url, ...packages)
  cpSync(join(recipes, 'next'), folder, { recursive: true })
  const { body } = await call(flags.node, 'POST', '/keys', { name: 'page', role: 'evaluate', browser: true })
  const env = {
    ...flags.env,
    NEXT_TELEMETRY_DISABLED: '1',
    NEXT_PUBLIC_FLAGS_URL: flags.node.url,
    NEXT_PUBLIC_FLAGS_KEY: body.secret,
  }
  const next = [process.execPath, 'node_modules/next/dist/bin/next']
  await runOrThrow(folder, 'env', ...Object.entries(env).map((pair) => pair.join('=')), ...next, 'build')
  startHost([...next, 'start', '--port', `${port}`, '--hostname', '127.0.0.1'], folder, env)
  async function visit(): Promise<unknown[]> {
    const response = await fetch(`http://127.0.0.1:${port}/`)
    return [response.headers.get('pay'), ...((await response.text()).match(/(?<=<h1>|<p>)\w+/g) ?? [])]
  }
  await expect.poll(visit).toEqual(['on', 'on', 'on'])

  const browser = await startBrowser()
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  const errors: Error[] = []
  page.on('pageerror', (error) => errors.push(error))
  for (const path of ['/', '/browser', '/browser']) {
    await page.goto(`http://127.0.0.1:${port}${path}`)
    expect(await page.getByRole('heading').textContent()).toBe('on')
  }
  await flags.turnOff()
  expect(await visit()).toEqual(['off', 'off', 'off'])
  await expect.poll(() => page.getByRole('heading').textContent()).toBe('off')
  expect(errors).toEqual([])
})
