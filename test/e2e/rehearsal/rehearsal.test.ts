import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { ask, convergence } from '../../support/cluster/api.ts'
import { makeDirectory } from '../../support/cluster/node-process.ts'
import { until, untilTrue } from '../../support/cluster/until.ts'
import { type ClientService, installedLanguages, startService } from '../clients/client-service.ts'
import { type Company, startCompany } from './company.ts'
import { flagsService, launchDarklyService, processService, unleashService } from './services.ts'
import { slackMs, ValueWatch } from './value-watch.ts'

/*
 * A company from its first flag to the replacement of all nodes, behind a real proxy. The tests are its steps, and each
 * needs the earlier ones. After each, no service has had a wrong value for longer than its interval.
 */

const ends: (() => unknown)[] = []
const whenOver = (end: () => unknown) => void ends.push(end)
afterAll(async () => {
  for (const end of ends.reverse()) await end()
})

const repository = makeDirectory(whenOver)
const production = ['--environment', 'production']
let company: Company
let watch: ValueWatch
let browserKey: string
let killed = 0
/** The services in Python, Go and Java. */
const processes: ClientService[] = []
const failedEvaluations: string[] = []

const share = (percentage: number) => [
  { variation: 'on', weight: 100 * percentage },
  { variation: 'off', weight: 100 * (100 - percentage) },
]
/** The linter rejects it as the name of a property. */
const action = 'then'
const guards = [{ event: 'crash', against: 'off', [action]: 'off' }]

/** Runs a command that must succeed. Returns all of its output. */
async function run(...args: readonly string[]): Promise<string> {
  const { code, out, err } = await company.command(...args)
  expect(code, `flags-mesh ${args.join(' ')}: ${out}${err}`).toBe(0)
  return out + err
}

function commit(key: string, settings: object): void {
  writeFileSync(join(repository, `${key}.json`), JSON.stringify({ key, environments: { production: settings } }))
}

const release = (percentage: number) =>
  commit('checkout', {
    enabled: true,
    fallthrough: { rollout: { algorithm: 'launchdarkly', weights: share(percentage), guards } },
  })

function apply(): Promise<string> {
  return run('apply', '--file', repository, '--yes')
}

async function createKey(name: string, browser?: true): Promise<string> {
  const key = { name, role: 'evaluate', browser, namespaces: ['default'], environments: ['production'] }
  return String((await company.call('POST', '/keys', key))?.body.secret)
}

/** Returns whether a visitor of the page gets the flag. Each visitor has an address of their own. */
async function visit(flag: string, visitor: number, event?: string): Promise<boolean> {
  const sender = { from: `127.1.${visitor >> 7}.${(visitor % 128) + 1}`, key: browserKey }
  const context = { targetingKey: `visitor-${visitor}` }
  const response = await company.visit(`/ofrep/v1/evaluate/flags/${flag}`, { ...sender, body: { context } })
  expect(response.status, response.text).toBe(200)
  const isOn = JSON.parse(response.text).value === true
  if (isOn && event) await company.visit('/track', { ...sender, body: { events: [{ event, context }] } })
  return isOn
}

/** Lets the visitors from `first` to before `end` come, twenty at a time. */
async function visitCheckout(first: number, end: number, event?: string): Promise<void> {
  for (let visitor = first; visitor < end; visitor += 20)
    await Promise.all(Array.from({ length: 20 }, (_, i) => visit('checkout', visitor + i, event)))
}

/** Fails the step for services that were wrong for too long. The step continues, and shows its own faults too. */
async function checkServices(): Promise<void> {
  expect.soft((await watch.late()).join(), 'services with wrong values').toBe('')
  expect.soft(failedEvaluations.splice(0), 'failed evaluations').toEqual([])
}

/** Changes a flag that all services use, so that each must prove that it still follows the nodes. */
async function switchBanner(enabled: boolean): Promise<void> {
  commit('banner', { enabled })
  await apply()
  expect(await visit('banner', 0)).toBe(enabled)
  await checkServices()
}

beforeAll(async () => {
  company = await startCompany(process.env.REHEARSAL_PROXY ?? 'nginx', whenOver)
  await convergence(company.running(), company.adminKey)
  for (const name of ['staging', 'production']) await run('environments', 'create', name)
  release(10)
  commit('search', { enabled: true, fallthrough: { rollout: { algorithm: 'unleash', weights: share(50) } } })
  commit('banner', { enabled: true })
  // The proxy is in the network of the office.
  const office = { attribute: 'remoteAddress', op: 'cidr', values: ['127.0.0.0/24'] }
  commit('staff-menu', {
    enabled: true,
    rules: [{ id: 'office', if: office, serve: { variation: 'on' } }],
    fallthrough: { variation: 'off' },
  })
  await apply()
  browserKey = await createKey('page', true)
  const { url, plainUrl } = company.proxy
  // These connect directly, so that a later step can find their node and stop it.
  for (const language of installedLanguages) {
    const options = { urls: company.urls, apiKey: await createKey(language), discover: false, workers: 2 }
    processes.push(await startService(language, options, whenOver))
  }
  for (const service of processes)
    await until('the service is ready', async () => (await service.status()).state === 'ready' || null)
  const services = [
    ...processes.map((service) => processService(service, failedEvaluations)),
    await flagsService('FlagsClient', url, await createKey('shop')),
    launchDarklyService('LaunchDarkly', url, await createKey('cart')),
    launchDarklyService('LaunchDarkly with the defaults of the proxy', plainUrl, await createKey('orders')),
    unleashService('Unleash', url, await createKey('catalog'), 'polling'),
    unleashService(
      'Unleash with a stream and the defaults of the proxy',
      plainUrl,
      await createKey('ads'),
      'streaming',
    ),
  ]
  for (const service of services) whenOver(service.close)
  watch = new ValueWatch(company, services)
  whenOver(() => watch.stop())
})

afterEach(checkServices)

test('all services receive the flags, also through a proxy that buffers', async () => {
  await checkServices()
  await switchBanner(false)
})

test('a rule for the network of the office matches only its employees', async () => {
  const seesMenu = async (from: string, headers = {}) =>
    (await company.visit('/api/frontend?userId=ann', { from, key: browserKey, headers })).text.includes('staff-menu')
  expect(await seesMenu('127.0.0.9')).toBe(true)
  expect(await seesMenu('127.1.0.9')).toBe(false)
  expect(await seesMenu('127.1.0.9', { 'x-forwarded-for': '127.0.0.9' })).toBe(false)
  expect(await seesMenu('127.0.2.1', { 'x-forwarded-for': '127.0.0.9' }), 'through the CDN').toBe(true)
})

test('the audit log has the address of the person who changed a flag', async () => {
  const operator = { from: '127.0.0.7', key: company.adminKey }
  expect(await company.visit('/flags', { ...operator, body: { key: 'team/x' } })).toMatchObject({ status: 201 })
  expect(await company.visit('/flags/team%2Fx', operator)).toMatchObject({ status: 200 })
  expect((await company.visit('/audit?key=team%2Fx', operator)).text).toContain('"from":"127.0.0.7"')
})

test('a guard counts every visitor of a release in steps, and stops it when they have errors', async () => {
  await visitCheckout(0, 200)
  release(50)
  await apply()
  await checkServices()
  await visitCheckout(200, 500)
  const counted = async () => {
    const response = await company.call('GET', '/flags/checkout/guards?environment=production')
    const [guard] = (response?.body.guards ?? []) as { served: { n: number }; control: { n: number } }[]
    return guard ? guard.served.n + guard.control.n : 0
  }
  await expect.poll(counted, { interval: 250, timeout: 30_000 }).toBeGreaterThanOrEqual(500)

  await visitCheckout(500, 700, 'crash')
  const flag = async () => (await company.call('GET', '/flags/checkout'))?.body
  await expect.poll(flag, { interval: 250 }).toMatchObject({ environments: { production: { enabled: false } } })
})

test('the person on call turns another flag off, and gets the receipt of all nodes and services', async () => {
  const clients = processes.reduce((sum, service) => sum + service.clients, 5)
  expect(await run('off', 'search', ...production, '--wait', '--timeout', '90s')).toMatch(
    new RegExp(`3 of 3 nodes.* ${clients} of ${clients} connected clients`, 's'),
  )
})

test('applying the files from git leaves the stopped release off', async () => {
  commit('banner', { enabled: true })
  expect(await apply()).toMatch(/checkout.*guard/is)
  expect(JSON.stringify((await company.call('GET', '/stops'))?.body)).toContain('checkout')
  for (let visitor = 0; visitor < 20; visitor++) expect(await visit('checkout', visitor)).toBe(false)
})

test('services and visitors continue when the node with the most streams is killed', async () => {
  const streamsAt = async ({ url }: { url: string }) => {
    const response = await fetch(`${url}/metrics`, { headers: { authorization: company.adminKey } })
    return Number(/^flags_streams (\d+)/m.exec(await response.text())?.[1])
  }
  const streams = await Promise.all(company.running().map(streamsAt))
  killed = streams.indexOf(Math.max(...streams))
  await company.endNode(killed, 'SIGKILL')
  for (let visitor = 0; visitor < 20; visitor++) await visit('checkout', visitor)
  await switchBanner(false)
})

test('all nodes are replaced in turn by nodes with empty disks, and the release stays off', async () => {
  await company.addNode(killed)
  for (const step of [1, 2]) {
    const index = (killed + step) % 3
    let isReplaced = false
    const visiting = (async () => {
      for (let visitor = 0; !isReplaced; visitor++) {
        expect(await visit('checkout', visitor % 700)).toBe(false)
        await delay(20)
      }
    })()
    const replacing = (async () => {
      expect(await company.endNode(index, 'SIGTERM')).toBe(0)
      await company.addNode(index)
    })().finally(() => {
      isReplaced = true
    })
    await Promise.all([visiting, replacing])
    await switchBanner(step === 1)
  }
  expect((await company.call('GET', '/mesh'))?.body.hints).not.toContainEqual(expect.stringContaining('--trust-proxy'))
})

const faults = installedLanguages.flatMap((language) =>
  (['SIGSTOP', 'SIGKILL'] as const).map((signal) => ({ language, signal })),
)

test.for(faults)('a switch-off reaches each worker in $language after $signal to its node', async (fault) => {
  const { language, signal } = fault
  const service = processes.find((one) => one.language === language) as ClientService
  const key = `${language}-${signal.toLowerCase()}-export`
  const switched = (enabled: boolean) => ({ environments: { production: { enabled } } })
  await expect.poll(() => company.call('PUT', `/flags/${key}`, switched(true))).toHaveProperty('body.key', key)
  await convergence(company.running(), company.adminKey)
  await untilTrue('each worker has the flag', () => service.processesWith(key, true) === service.clients)

  const index = company.urls.indexOf((await service.status()).node)
  const [own, other] = [index, (index + 1) % 3].map((place) => company.running()[place])
  if (!own || !other) throw new Error('The service follows none of the nodes.')
  if (signal === 'SIGKILL') await company.endNode(index, signal)
  else process.kill(own.pid, signal)
  try {
    const turnOff = () => ask(other, 'PATCH', `/flags/${key}?ack=none`, switched(false), company.adminKey)
    await expect.poll(turnOff).toMatchObject({ status: 200 })
    const writtenMs = performance.now()
    const isOff = async () => {
      expect((await service.evaluate(key)).errorCode).toBeFalsy()
      return service.processesWith(key, false) === service.clients || null
    }
    await until('each worker has the switch-off', isOff, 2_000 + slackMs)
    console.log(`${language}, ${signal}: the switch-off took ${Math.round(performance.now() - writtenMs)} ms.`)
  } finally {
    if (signal === 'SIGKILL') await company.addNode(index)
    else process.kill(own.pid, 'SIGCONT')
  }
  await convergence(company.running(), company.adminKey)
})

test('a backup from a time with writes restores the service after the loss of all nodes', async () => {
  const file = join(makeDirectory(whenOver), 'flags.backup')
  const count = (number: number) => company.call('PUT', '/segments/counter', { description: `${number}` })
  const variations = () => Promise.all(Array.from({ length: 50 }, (_, visitor) => visit('search', visitor)))
  await run('on', 'search', ...production)
  const before = { variations: await variations(), stops: (await company.call('GET', '/stops'))?.body }
  await checkServices()
  await count(0)
  let isSaved = false
  const saving = run('backup', file).finally(() => {
    isSaved = true
  })
  for (let number = 1; !isSaved; number++) expect((await count(number))?.status).toBe(200)
  await saving

  await Promise.all([0, 1, 2].map((index) => company.endNode(index, 'SIGKILL')))
  await Promise.all([0, 1, 2].map((index) => company.addNode(index)))
  await run('restore-backup', file)
  await convergence(company.running(), company.adminKey)
  await expect.poll(async () => (await company.call('GET', '/segments/counter'))?.status).toBe(200)
  expect({ variations: await variations(), stops: (await company.call('GET', '/stops'))?.body }).toEqual(before)
  await run('audit', 'verify')
  await switchBanner(true)
})
