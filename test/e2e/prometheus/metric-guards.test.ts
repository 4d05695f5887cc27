import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { freeTcpPort } from '../../../scripts/cluster/free-ports.ts'
import { runCli } from '../../../src/cli/cli.ts'
import type { GuardsResponse } from '../../../src/features/releases/schemas.ts'
import { FlagsClient } from '../../../src/sdk/index.ts'
import { recordingTerminal } from '../../cli/recording-terminal.ts'
import { ask, convergence, meshOf } from '../../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'

const patiently = { timeout: 240_000, interval: 1_000 }
const keys = ['harmful', 'harmless']
const errorRatio = (route: string) =>
  `sum(rate(errors_total{route="${route}"}[10s]))\n  / sum(rate(requests_total{route="${route}"}[10s]))`

/** Each flag has a route that serves 200 users per scrape. Users with the harmful feature get an error. */
async function startService(urls: string[]): Promise<string> {
  const flags = await FlagsClient.connect({ urls })
  const routes = keys.map((key) => ({ key, requests: 0, errors: 0 }))
  const server = createServer((_, response) => {
    response.setHeader('content-type', 'text/plain; version=0.0.4')
    for (const route of routes) {
      for (let user = 0; user < 200; user++) {
        const hasFeature = flags.isEnabled(route.key, { targetingKey: `user-${user}` })
        route.requests++
        if (user === 0 || (hasFeature && route.key === 'harmful')) route.errors++
      }
      response.write(`requests_total{route="${route.key}"} ${route.requests}\n`)
      response.write(`errors_total{route="${route.key}"} ${route.errors}\n`)
    }
    response.end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(async () => {
    server.close()
    await flags.close()
  })
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

/** Returns a function that stops it. */
function startPrometheus(address: string, service: string, folder: string): () => Promise<void> {
  const jobs = [{ job_name: 'shop', scrape_interval: '1s', static_configs: [{ targets: [service] }] }]
  writeFileSync(join(folder, 'prometheus.yml'), JSON.stringify({ scrape_configs: jobs }))
  const args = ['--config.file=prometheus.yml', '--storage.tsdb.path=series', `--web.listen-address=${address}`]
  const child = spawn('prometheus', args, { cwd: folder, stdio: 'ignore' })
  const exited = once(child, 'exit')
  const stop = async () => {
    child.kill()
    await exited
  }
  onTestFinished(stop)
  return stop
}

test('a harmful release stops, and a harmless one waits out a Prometheus outage and a restart', async () => {
  const address = `127.0.0.1:${await freeTcpPort()}`
  const cluster = uniqueCluster()
  const start = (dataDir: string, ...args: string[]) =>
    startNode({ dataDir, cluster, args: ['--multicast', 'off', '--prometheus-url', `http://${address}`, ...args] })
  const first = await start(makeDirectory())
  const seeds = ['--seeds', (await meshOf(first)).members[0]?.address ?? '']
  const thirdDirectory = makeDirectory()
  const second = await start(makeDirectory(), ...seeds)
  let third = await start(thirdDirectory, ...seeds)
  await convergence([first, second, third])

  const XDG_CONFIG_HOME = makeDirectory()
  async function run(...words: string[]) {
    const { terminal, output } = recordingTerminal()
    await runCli(words, { FLAGS_URL: third.url, XDG_CONFIG_HOME }, async () => undefined, terminal)
    return output.out + output.err
  }
  const release = (key: string, condition = `${errorRatio(key)} >= 2e-2`, ...options: string[]) =>
    run('release', key, '--steps', '25,100', '--every', '1m', '--stop-if', condition, ...options)
  for (const key of keys) await run('create', key)
  const [service, folder] = [await startService([first.url, second.url]), makeDirectory()]
  const stopPrometheus = startPrometheus(address, service, folder)
  await expect.poll(() => release('harmful', undefined, '--dry-run'), patiently).toContain('0.005, limit 0.02')

  expect(await release('harmful', 'erors_total > 1')).toContain('no data for the last hour')
  expect(await release('harmful', 'rat(errors_total[1m]) > 1')).toContain('unknown function')
  expect(await release('harmful', 'errors_total / 0 > 1')).toContain('already past its limit (+Inf, limit 1)')

  expect(await release('harmful')).toContain('Started')
  // The metric can only cross its limit after the start, so this deadline is the stricter one.
  await expect.poll(() => run('list'), { ...patiently, timeout: 60_000 }).toMatch(/^harmful +boolean +Off/m)
  expect(await run('rollouts')).toMatch(/was 0\.\d+, limit 0\.02/)

  expect(await release('harmless')).toContain('Started')
  await stopPrometheus()
  await third.end('SIGTERM')
  third = await start(thirdDirectory, ...seeds)
  const measureOverdueMs = async () => {
    const { waiting } = ((await ask(third, 'GET', '/flags/harmless/guards'))?.body ?? {}) as GuardsResponse
    return Date.now() - Date.parse(waiting?.until ?? '')
  }
  // By then, every node has had its turn to take the step.
  await expect.poll(measureOverdueMs, patiently).toBeGreaterThan(15_000)
  expect(await run('rollouts')).toMatch(/On for 25% +100% waits for a healthy metric \(Prometheus is unreachable/)

  startPrometheus(address, service, folder)
  await expect.poll(() => run('rollouts'), patiently).toMatch(/^harmless .* On for everyone +none +\S.*: 0\.005/m)
  await convergence([first, second, third])
})
