// @module-tag heavy
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { freeTcpPort } from '../../scripts/cluster/free-ports.ts'
import { receive } from '../features/webhooks/receiver.ts'
import { adminKey, startGuardedTestbed } from '../http/access-keys.ts'
import { makeDirectory } from '../support/cluster/node-process.ts'
import { testWith } from '../support/test-with.ts'

/** The names of the programs in Debian. */
const isInstalled = ['prometheus', 'prometheus-alertmanager', 'amtool'].every(
  (program) => spawnSync(program, ['--version']).status === 0,
)
const pods = 200

/** Returns the documented file that begins with this comment. */
function documented(name: string): string {
  const page = readFileSync(join(import.meta.dirname, '../../docs/guides/guard-a-release.md'), 'utf8')
  const block = page.split('```yaml\n').find((text) => text.startsWith(`# ${name}`)) ?? ''
  return block.slice(0, block.indexOf('```'))
}

function start(program: string, ...args: readonly string[]): void {
  const child = spawn(program, args, { stdio: 'ignore' })
  const ended = once(child, 'exit')
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await ended
  })
}

/** Starts a service whose pods report an error rate. Returns its address. */
async function startService(errorRate: () => number): Promise<string> {
  const line = (pod: number) => `checkout_error_ratio{pod="checkout-${'x'.repeat(100)}-${pod}"} ${errorRate()}\n`
  const server = createServer((_, response) => response.end(Array.from({ length: pods }, (_, i) => line(i)).join('')))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

testWith('Prometheus and Alertmanager', isInstalled)(
  'Prometheus turns a flag off with the documented files, and only for its alert',
  async () => {
    const node = await startGuardedTestbed()
    await node.as(adminKey, 'POST', '/flags', { key: 'checkout', enabled: true })
    const wanted = { name: 'prometheus', role: 'alert', alert: { flag: 'checkout' }, environments: ['production'] }
    const { secret } = (await node.as(adminKey, 'POST', '/keys', wanted)).json as { readonly secret: string }
    const flag = async () => (await node.as(adminKey, 'GET', '/flags/checkout?environment=production')).json
    const team = await receive(() => [200])
    const teamGot = (name: string) => team.received.some(({ body }) => JSON.parse(body).groupLabels.alertname === name)
    let errorRate = 0
    const service = await startService(() => errorRate)

    const folder = makeDirectory()
    const write = (name: string, text: string) => {
      writeFileSync(join(folder, name), text)
      return join(folder, name)
    }
    const routes = documented('alertmanager.yml')
      .replace('https://flags.shop.example/alerts/flags_…', `${node.url}/alerts/${secret}`)
      .replace('https://chat.shop.example/alerts', team.url)
    const config = write('alertmanager.yml', routes.replace('\nroute:\n', '\nroute:\n  group_wait: 1s\n'))
    execFileSync('amtool', ['check-config', write('documented.yml', routes)])
    const alertmanager = `127.0.0.1:${await freeTcpPort()}`
    const storage = `--storage.path=${join(folder, 'alerts')}`
    const listen = [`--web.listen-address=${alertmanager}`, '--cluster.listen-address=']
    start('prometheus-alertmanager', `--config.file=${config}`, storage, ...listen)
    const other = 'groups: [{name: other, rules: [{alert: DiskFull, expr: vector(1)}]}]'
    const settings = {
      global: { scrape_interval: '2s', evaluation_interval: '2s' },
      rule_files: [
        write('rules.yml', documented('rules.yml').replace('for: 15s', 'for: 0s')),
        write('other.yml', other),
      ],
      scrape_configs: [{ job_name: 'checkout', static_configs: [{ targets: [service] }] }],
      alerting: { alertmanagers: [{ static_configs: [{ targets: [alertmanager] }] }] },
    }
    start(
      'prometheus',
      `--config.file=${write('prometheus.yml', JSON.stringify(settings))}`,
      `--storage.tsdb.path=${join(folder, 'series')}`,
      `--web.listen-address=127.0.0.1:${await freeTcpPort()}`,
      '--rules.alert.resend-delay=2s',
    )

    const patiently = { timeout: 240_000, interval: 250 }
    await expect.poll(() => teamGot('DiskFull'), patiently).toBe(true)
    expect(node.log.filter(({ msg }) => String(msg).startsWith('alert'))).toEqual([])
    expect(await flag()).toMatchObject({ enabled: true })
    errorRate = 0.5
    await expect.poll(flag, patiently).toMatchObject({ enabled: false })
    await expect.poll(() => teamGot('CheckoutErrors'), patiently).toBe(true)
    expect(node.log).toContainEqual(expect.objectContaining({ msg: 'alert changed a flag', title: 'CheckoutErrors' }))
  },
)
