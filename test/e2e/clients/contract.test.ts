import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { lastRelease } from '../../compatibility/recordings.ts'
import { checkOut } from '../../support/check-out.ts'
import { makeDirectory, runMain } from '../../support/cluster/node-process.ts'
import { heavy } from '../../support/heavy.ts'
import { adminKey, call, cutOff, startService as startNodes } from '../one-server/testbed.ts'
import { ClientGroup } from './client-group.ts'
import { type ClientService, contractLanguages } from './client-service.ts'

const ann = { targetingKey: 'ann' }
const on = { enabled: true }
const half = {
  rolloutPercentage: 50,
  experiment: { control: 'off', events: [{ name: 'buy', kind: 'conversion', better: 'up' }] },
}
const onlyIf = (condition: object) => ({
  ...on,
  rules: [{ if: condition, serve: { variation: 'on' } }],
  fallthrough: { variation: 'off' },
})
/** A rule that only nodes and the TypeScript client can evaluate. */
const computedPlan = (plan: string) => onlyIf({ jsonLogic: { '==': [{ cat: [{ var: 'plan' }] }, plan] } })
const ids = (count: number) => Array.from({ length: count }, () => crypto.randomUUID())

const flag =
  (key: string, context: object = ann) =>
  (service: ClientService) =>
    service.evaluate(key, context)
const route =
  (path: string, body = {}) =>
  (service: ClientService) =>
    service.post(path, body)
const status = route('/status')

async function startBalanced(options: Parameters<typeof startNodes>[0] = {}) {
  const { mesh, balancer } = await startNodes({ count: 1, ...options })
  const first = mesh.node(0)
  async function send(method: string, path: string, body?: object, node = first) {
    const response = await call(node, method, path, body)
    expect(response.status, JSON.stringify(response.body)).toBeLessThan(300)
    return response.body
  }
  return {
    mesh,
    balancer,
    send,
    client: { urls: [balancer.url], apiKey: adminKey },
    run: (...args: string[]) => runMain(args, { FLAGS_URL: first.url, FLAGS_API_KEY: adminKey }),
    moveClientsTo(index: number) {
      balancer.choose = () => index
      balancer.closeConnections()
    },
    async experiment() {
      const { subjects, events } = await send('GET', '/flags/half/experiment')
      const variations: { outcomes: number }[] = events[0].variations
      return { subjects, outcomes: variations.reduce((sum, { outcomes }) => sum + outcomes, 0) }
    },
  }
}

/** 0.4.0, 0.5.0 and the last release. */
const earlierNodes = process.env.CI_SHORT ? [lastRelease] : [...new Set(['a274a80', '508efdd', lastRelease])]

describe('a client', () => {
  test.for<[string, () => Parameters<typeof startNodes>[0]]>([
    ['nodes behind round robin', () => ({ count: 3, delayMs: () => 20 })],
    ['a node with workers', () => ({ args: ['--workers', '2'] })],
    ...earlierNodes.map((release): [string, () => object] => [
      `a node of ${release}`,
      () => ({ root: checkOut(release), program: undefined }),
    ]),
  ])('follows changes of any size at %s, and confirms only what it serves', async ([, options]) => {
    const { send, client, run } = await startBalanced(options())
    await send('PUT', '/segments/staff', { included: ['bob'] })
    await send('PUT', '/flags/menu', onlyIf({ segment: 'staff' }))
    await send('PUT', '/flags/button', { ...on, prerequisites: [{ flag: 'menu', variations: ['on'] }] })
    const group = await ClientGroup.start(client)
    await group.expectSoon(flag('button'), { value: false })
    for (const size of [1, 500, 20_000]) {
      await send('PUT', '/segments/staff', { included: ['ann', ...ids(size)] })
      await group.expectSoon(flag('button'), { value: true })
      await send('PUT', '/segments/staff', { included: ids(size) })
      await group.expectSoon(flag('button'), { value: false })
    }
    await send('PUT', '/flags/menu', {
      ...on,
      overrides: { targetingKey: Object.fromEntries(ids(300).map((id) => [id, 'on'])) },
    })
    await group.expectSoon(flag('button'), { value: true })
    const { code, out, err } = await run('off', 'menu', '--wait')
    expect([code, out + err]).toEqual([0, expect.stringContaining(`${group.clients} of ${group.clients}`)])
    await group.expectNow(flag('button'), { value: false })
    await send('DELETE', '/flags/button')
    await group.expectSoon(flag('button'), { errorCode: 'FLAG_NOT_FOUND' })
  })

  test('calls its listeners without an evaluation, and never with half of a write', async () => {
    const { send, client } = await startBalanced({ count: 3, delayMs: () => 20 })
    const isOn = (key: string) => ({ flag: key, variations: ['on'] })
    const serving = (value: boolean) => ({ ...on, fallthrough: { variation: value ? 'on' : 'off' } })
    await send('PUT', '/flags/new', serving(false))
    const group = await ClientGroup.start(client)
    await send(
      'PUT',
      '/flags/one-export',
      onlyIf({ any: [{ all: [isOn('pay'), { not: isOn('new') }] }, { all: [isOn('new'), { not: isOn('pay') }] }] }),
    )
    for (const isNew of [true, false, true])
      await send('PATCH', '/flags', { pay: serving(!isNew), new: serving(isNew) })
    await send('PUT', '/flags/last-export', on)
    await group.expectSoon((service) => service.processesWith('last-export', true) === service.clients, true)
    await group.expectNow((service) => service.valuesOf('one-export'), ['true'])
  })

  // In JavaScript, a blocked listener stops the whole program.
  const threadedLanguages = contractLanguages.filter((language) => !['typescript', 'remote'].includes(language))
  test.runIf(threadedLanguages.length > 0)(
    'follows changes and closes while a listener is blocked',
    heavy,
    async () => {
      const { send, client, run } = await startBalanced()
      const group = await ClientGroup.start(client, threadedLanguages)
      const blocked = expect.stringContaining('listener is blocked')
      await group.expectSoon(flag('pay'), { value: true })
      await group.each(route('/fault/block'))
      await send('PUT', '/flags/block', on)
      await group.expectSoon(status, { warning: blocked })
      await group.expectSoon(({ log }) => log(), blocked)
      await send('PUT', '/flags/missed-export', on)
      expect(await run('off', 'pay', '--wait')).toMatchObject({ code: 0 })
      await group.expectNow(flag('pay'), { value: false })
      const isNotified = (service: ClientService) => service.processesWith('missed-export', true) === service.clients
      await group.expectNow(isNotified, false)

      await group.each(route('/fault/unblock'))
      await group.expectSoon(isNotified, true)
      await group.expectSoon(async (service) => (await service.status()).warning || '', '')
      await send('DELETE', '/flags/block')
      await group.expectSoon(status, { warning: blocked })
      await group.each(route('/close'))
      await group.expectNow(status, { state: 'closed' })
    },
  )

  test('never goes back at a node that lacks writes, is stale there, and takes its switch-offs', async () => {
    const { mesh, balancer, send, client, moveClientsTo } = await startBalanced({ count: 3 })
    const keys = ['off-export', 'deleted-export', 'segment-export']
    await send('PUT', '/segments/staff', { included: ['ann'] })
    for (const key of keys)
      await send('PUT', `/flags/${key}`, key === 'segment-export' ? onlyIf({ segment: 'staff' }) : on)
    balancer.choose = () => 0
    const group = await ClientGroup.start(client)
    for (const key of keys) await group.expectSoon(flag(key), { value: true })
    mesh.delayMs = cutOff(2)
    await send('PATCH', '/flags/pay?ack=none', { enabled: false }, mesh.node(2))
    await send('PATCH', '/flags/off-export?ack=none', { enabled: false })
    await send('DELETE', '/flags/deleted-export?ack=none')
    await send('PUT', '/segments/staff?ack=none', { included: [] })
    await send('PUT', '/flags/new-export?ack=none', on)
    await group.expectSoon((service) => service.processesWith('new-export', true) === service.clients, true)
    await group.each((service) => service.forgetValues())

    moveClientsTo(2)
    await group.expectSoon(flag('pay'), { value: false })
    await group.expectSoon(status, { state: 'stale' })
    moveClientsTo(1)
    await send('PUT', '/flags/later?ack=none', on)
    await group.expectSoon(flag('later'), { value: true })
    await group.expectNow(flag('pay'), { value: false })
    moveClientsTo(2)
    mesh.delayMs = () => 0
    await group.expectSoon(status, { state: 'ready' })
    for (const key of keys) await group.expectNow((service) => service.valuesOf(key).includes('true'), false)
    await group.expectNow((service) => service.valuesOf('new-export').includes('false'), false)
  })

  test('takes older flags when the mesh has lost the newer ones', heavy, async () => {
    const { mesh, send, client } = await startBalanced({ count: 2 })
    const [cache, older] = [join(makeDirectory(), 'flags'), await startBalanced({ count: 2 })]
    await send('PATCH', '/flags/pay', { enabled: false })
    const first = await ClientGroup.start({ ...client, cache })
    await first.expectSoon(({ language }) => readFileSync(`${cache}.${language}`, 'utf8').includes('pay'), true)
    await first.each(({ stop }) => stop())
    mesh.close()
    const second = await ClientGroup.start({ ...older.client, cache })
    await second.expectSoon(flag('pay'), { value: true })
    await second.expectSoon(status, { state: 'ready' })
  })

  test('discovers other nodes, leaves an isolated one and a crashed one, and follows the last one', async () => {
    const { mesh, send } = await startBalanced({ count: 3, isBalanced: false })
    const group = await ClientGroup.start({ urls: [mesh.node(2).url], apiKey: adminKey })
    await group.expectSoon(status, { state: 'ready' })
    mesh.delayMs = cutOff(2)
    await send('PATCH', '/flags/pay', { enabled: false })
    await group.expectSoon(flag('pay'), { value: false })
    await group.expectSoon(status, { state: 'ready' })
    for (const index of [2, 1]) await mesh.node(index).end('SIGKILL')
    await group.expectSoon(status, { state: 'stale' })
    await send('PATCH', '/flags/pay', on)
    await group.expectSoon(flag('pay'), { value: true })
  })

  test('polls if a proxy holds streams back, and still confirms', heavy, async () => {
    const { balancer, run, client } = await startBalanced()
    balancer.holdsStreams = true
    const group = await ClientGroup.start(client)
    await group.expectSoon(flag('pay'), { value: true })
    const { code, out, err } = await run('off', 'pay', '--wait', '--timeout', '60s')
    expect(code, out + err).toBe(0)
    await group.expectNow(flag('pay'), { value: false })
  })

  test('is reported as lost while it is cut off, until it returns to any node', heavy, async () => {
    const { balancer, send, run, client, moveClientsTo } = await startBalanced({ count: 2 })
    moveClientsTo(1)
    const group = await ClientGroup.start({ ...client, discover: false })
    const reach = () => send('GET', '/flags/pay/reach')
    await expect.poll(reach).toMatchObject({ clients: { confirmed: group.clients } })
    balancer.intercepts = (_request, response) => !!response.writeHead(502).end()
    moveClientsTo(0)
    const { code, out, err } = await run('off', 'pay', '--wait', '--timeout', '70s')
    expect([code, out + err]).toEqual([0, expect.stringContaining(`lost contact with ${group.clients} clients`)])
    await group.expectNow(flag('pay'), { value: true })
    balancer.intercepts = () => false
    await expect.poll(reach).toMatchObject({ clients: { confirmed: group.clients } })
    expect(await reach()).not.toHaveProperty('lost')
  })

  test('is reported as lost while a proxy turns it away, but not after it closes', heavy, async () => {
    const { balancer, send, run, client } = await startBalanced({ count: 2 })
    balancer.intercepts = ({ headers }) => {
      headers.forwarded = 'for=127.0.0.1'
      return false
    }
    const group = await ClientGroup.start(client)
    await group.expectSoon(flag('pay'), { value: true })
    const countClients = async () => (await send('GET', '/flags/pay/reach')).clients
    await expect.poll(countClients).toMatchObject({ total: group.clients, confirmed: group.clients })
    balancer.intercepts = (_request, response) => !!response.writeHead(429, { 'retry-after': '86400' }).end()
    balancer.closeConnections()
    await group.expectSoon(status, { state: 'stale' })
    const { code, out, err } = await run('off', 'pay', '--wait', '--timeout', '70s')
    expect([code, out + err]).toEqual([0, expect.stringContaining(`lost contact with ${group.clients} clients`)])
    await group.expectNow(flag('pay'), { value: true })

    balancer.intercepts = () => false
    await group.each(route('/close'))
    // gunicorn's master keeps its own client.
    const { clients, lost } = await send('GET', '/flags/pay/reach')
    expect(clients.total + (lost?.count ?? 0)).toBe(group.clients - group.services.length)
  })

  test('starts from its cache without a node, and replaces a damaged cache', heavy, async () => {
    const { mesh, send, client } = await startBalanced()
    const cache = join(makeDirectory(), 'flags')
    for (const language of contractLanguages) writeFileSync(`${cache}.${language}`, '{"flags": [')
    const first = await ClientGroup.start({ ...client, cache })
    await first.expectSoon(({ language }) => readFileSync(`${cache}.${language}`, 'utf8').includes('pay'), true)
    await first.each(({ stop }) => stop())
    await mesh.node(0).end('SIGTERM')
    const second = await ClientGroup.start({ ...client, cache })
    await second.expectNow(flag('pay'), { value: true })
    await second.expectSoon(status, { state: 'stale' })
    await mesh.startNode(0)
    await send('PATCH', '/flags/pay', { enabled: false })
    await second.expectSoon(flag('pay'), { value: false })
  })

  test('reports evaluations, exposures and events once, also after an outage', async () => {
    const { mesh, send, client, experiment } = await startBalanced()
    await send('PUT', '/flags/half', half)
    await send('PUT', '/flags/button', { ...on, prerequisites: [{ flag: 'half', variations: ['on'] }] })
    // A remote client needs a node for each user.
    const group = await ClientGroup.start(
      client,
      contractLanguages.filter((language) => language !== 'remote'),
    )
    await group.expectSoon(status, { state: 'ready' })
    await mesh.node(0).end('SIGTERM')
    await group.each(async (service) => {
      for (const targetingKey of ids(20)) {
        for (const key of ['button', 'half']) await service.evaluate(key, { targetingKey })
        await service.track('buy', { targetingKey }, 9.5)
      }
    })
    await mesh.startNode(0)
    const users = 20 * group.services.length
    await expect.poll(() => send('GET', '/flags/half/usage')).toMatchObject({ evaluations: 2 * users })
    await expect.poll(experiment).toEqual({ subjects: users, outcomes: users })
  })

  test('keeps following and reporting after each kind of failure', heavy, async () => {
    const { balancer, send, client, run, experiment } = await startBalanced()
    await send('PUT', '/flags/half', half)
    // Python runs in a forked worker.
    const group = await ClientGroup.start(client)
    let outcomes = 0
    const buy = () =>
      group.each(async (service) => {
        const user = { targetingKey: `user-${outcomes++}` }
        await service.evaluate('half', user)
        await service.track('buy', user, 1)
      })
    async function expectRecovery(fault: string) {
      await send('PATCH', '/flags/pay', on)
      await group.expectSoon(flag('pay'), { value: true })
      const { code, out, err } = await run('off', 'pay', '--wait')
      expect(code, `${fault}: ${out}${err}`).toBe(0)
      await group.expectNow(flag('pay'), { value: false })
      await buy()
      await expect.poll(experiment, { message: fault }).toMatchObject({ outcomes })
    }

    await group.each(route('/fault/listener'))
    await expectRecovery('listener')
    await group.expectNow(status, { warning: expect.stringContaining('listener failed') })
    await group.expectNow(({ log }) => log(), expect.stringMatching(/listener.* failed/))

    // Go and JavaScript have no interrupts, and exit when they run out of memory.
    const threaded = new ClientGroup(group.services.filter(({ language }) => ['python', 'java'].includes(language)))
    // Their first listener throws an exception that cannot be printed. This is the second one's.
    await threaded.expectNow(status, { warning: expect.stringContaining('database is down') })
    await threaded.each(route('/fault/interrupt'))
    await expectRecovery('interrupt')
    await threaded.each(route('/fault/memory'))
    await threaded.expectSoon(({ log }) => log(), expect.stringMatching(/\bMemoryError|memory is back/))
    await expectRecovery('memory')

    for (const [code, page] of [
      [404, '<html>'],
      [200, '<html>'],
      [200, '[]'],
      [304, ''],
      [403, ''],
    ] as const) {
      const hasError = async (service: ClientService) => /\/\/127/.test((await service.status()).error)
      balancer.intercepts = ({ url = '' }, response) => url.startsWith('/track') && !!response.writeHead(code).end(page)
      await buy()
      await group.expectSoon(hasError, true)
      let streams = 0
      balancer.intercepts = ({ url = '' }, response) =>
        url.startsWith('/stream') && streams++ < group.clients && !!response.writeHead(code).end(page)
      balancer.closeConnections()
      await expectRecovery(`${code} ${page}`)
    }
  })

  test('keeps reports that a proxy answers itself, unless it only rejects that report', heavy, async () => {
    const { balancer, send, client, experiment } = await startBalanced()
    await send('PUT', '/flags/half', half)
    // A remote client reports no counts. The node counts each of its fetches instead.
    const group = await ClientGroup.start(
      client,
      contractLanguages.filter((language) => language !== 'remote'),
    )
    await group.expectSoon(status, { state: 'ready' })
    let outcomes = 0
    const buy = async (service: ClientService) => {
      const user = { targetingKey: `user-${outcomes++}` }
      await service.evaluate('half', user)
      await service.track('buy', user, 1)
    }
    const hasError = async (service: ClientService) => /\/\/127/.test((await service.status()).error)
    for (const [code, page] of [
      [400, '<html>'],
      [200, '{}'],
    ] as const) {
      balancer.intercepts = ({ url = '' }, response) => url.startsWith('/track') && !!response.writeHead(code).end(page)
      await group.each(buy)
      await group.expectSoon(hasError, true)
      // Counts do not wait for events.
      await group.each(buy)
      await expect.poll(() => send('GET', '/flags/half/usage')).toMatchObject({ evaluations: outcomes })
      balancer.intercepts = () => false
      await expect.poll(experiment).toMatchObject({ outcomes })
      await group.expectSoon(hasError, false)
    }

    balancer.intercepts = ({ url = '', headers }, response) =>
      url.startsWith('/track') && Number(headers['content-length']) > 2_000 && !!response.writeHead(413).end('<html>')
    await group.each((service) => service.track('buy', { ...ann, cart: ids(100) }, 1))
    await group.expectSoon(({ log }) => log(), expect.stringMatching(/(dropped|lost).* 413/))
    await group.each(buy)
    await expect.poll(experiment).toMatchObject({ outcomes })
  })

  test(
    'evaluates JsonLogic, keeps its results without a node, and shares no object between callers',
    heavy,
    async () => {
      const { mesh, send, client } = await startBalanced()
      const forPlan = (plan: string) => send('PUT', '/flags/menu', computedPlan(plan))
      await forPlan('free')
      await send('PUT', '/flags/theme', {
        ...on,
        variations: { blue: { color: 'blue' } },
        fallthrough: { variation: 'blue' },
      })
      const group = await ClientGroup.start(client)
      await group.expectSoon(flag('theme'), { value: { color: 'blue' } })
      await group.expectNow(flag('theme'), { value: { color: 'blue' } })
      await group.expectSoon(flag('menu', { plan: 'pro' }), { value: false })
      await forPlan('pro')
      await group.expectSoon(flag('menu', { plan: 'pro' }), { value: true })
      await mesh.node(0).end('SIGKILL')
      await group.expectSoon(status, { state: 'stale' })
      await group.expectNow(flag('menu', { plan: 'pro' }), { value: true })
    },
  )

  test('tells a null attribute from a missing one when a node evaluates', heavy, async () => {
    const { send, client } = await startBalanced()
    await send('PUT', '/flags/menu', onlyIf({ jsonLogic: { in: ['plan', { missing: ['plan'] }] } }))
    const group = await ClientGroup.start(client)
    await group.expectSoon(flag('menu'), { value: true })
    await group.expectNow(flag('menu', { ...ann, plan: null }), { value: false })
  })

  test('evaluates despite refusals and a failed request, and runs imported rules without a node', heavy, async () => {
    const { mesh, balancer, send, client } = await startBalanced()
    await send('PUT', '/flags/menu', computedPlan('pro'))
    const all = [
      { jsonLogic: { and: [{ '==': [{ var: 'plan' }, 'pro'] }, { '>': [{ var: 'account.seats' }, 5] }] } },
      { jsonLogic: { '==': [{ var: 'banned' }, null] } },
      ...['tier', 'account.tier'].map((path) => ({ jsonLogic: { '==': [{ var: [path, 'basic'] }, 'basic'] } })),
      { jsonLogic: { and: [{ missing: ['trial'] }, { '!=': [{ var: 'name' }, 5] }] } },
      { attribute: 'account.seats', op: 'unleash:STR_ENDS_WITH', values: ['6'] },
      { attribute: 'plan', op: 'goff:eq', values: ['PRO'] },
      ...['flagd:in', 'unleash:IN', 'launchdarkly:in'].map((op) => ({ attribute: 'plan', op, values: ['pro'] })),
      { attribute: 'name', op: 'matches', values: ['^\\p{Cyrillic}+$'] },
    ]
    await send('PUT', '/flags/imported', onlyIf({ all }))
    const seen = new Set<string>()
    balancer.refuses = ({ headers, url }) => seen.size < seen.add(`${headers['user-agent']} ${url}`).size
    const group = await ClientGroup.start(
      client,
      contractLanguages.filter((language) => language !== 'remote'),
    )
    await group.expectSoon(status, { state: 'ready' })
    await group.expectNow(flag('menu', { plan: 'pro' }), { value: true })
    balancer.intercepts = ({ url = '' }, response) => url.startsWith('/evaluate') && !!response.writeHead(504).end()
    await group.each(flag('menu', { plan: 'free' }))
    balancer.intercepts = () => false
    await group.expectNow(flag('menu', { plan: 'pro', ...ann }), { value: true })
    await mesh.node(0).end('SIGKILL')
    const matching = { plan: 'pro', account: { seats: 6 }, name: 'Аня' }
    await group.expectNow(flag('imported', matching), { value: true })
    for (const other of [{ banned: 'yes' }, { tier: 'gold' }, { tier: null }, { account: { seats: 6, tier: null } }])
      await group.expectNow(flag('imported', { ...matching, ...other }), { value: false })
    await group.expectNow(flag('imported'), { value: false })
  })

  test(
    'takes its environment from its key, warns until that exists, and ignores the cache of another',
    heavy,
    async () => {
      const { balancer, send, client } = await startBalanced()
      const cache = join(makeDirectory(), 'flags')
      const { secret } = await send('POST', '/keys', { name: 'shop', role: 'evaluate', environments: ['qa'] })
      const group = await ClientGroup.start({ ...client, cache, apiKey: secret })
      await group.expectSoon(status, { state: 'ready', warning: expect.stringContaining('environment qa') })
      await send('PATCH', '/flags/pay?environment=qa', { enabled: false })
      await group.expectSoon(flag('pay'), { value: false })
      await group.expectSoon(async (service) => (await service.status()).warning || '', '')
      await group.expectSoon(({ language }) => readFileSync(`${cache}.${language}`, 'utf8').includes('pay'), true)
      await group.each(({ stop }) => stop())
      balancer.refuses = () => true
      const other = await ClientGroup.start({ ...client, cache, serverless: true })
      await other.expectNow(flag('pay'), { errorCode: 'PROVIDER_NOT_READY' })
    },
  )

  const served = { value: true }
  const ignored = { errorCode: 'PROVIDER_NOT_READY' }
  test.for([
    ['uses a cache if it names its whole scope', { namespace: 'default', environment: 'production' }, served],
    ['ignores a cache if the key can select the namespace', { environment: 'production' }, ignored],
    ['ignores a cache if the key can select the environment', { namespace: 'default' }, ignored],
    ['uses a cache from a release that did not record the key', {}, served, ['owner', 'keyDigest']],
  ] as const)('with another key and no node %s', heavy, async ([, scope, expected, unrecorded = []]) => {
    const { mesh, client } = await startBalanced()
    const options = { ...client, ...scope, cache: join(makeDirectory(), 'flags') }
    const first = await ClientGroup.start(options)
    const read = ({ language }: ClientService) => readFileSync(`${options.cache}.${language}`, 'utf8')
    await first.expectSoon(read, expect.stringContaining('pay'))
    await first.each(({ stop }) => stop())
    await mesh.node(0).end('SIGKILL')
    for (const service of first.services) {
      const saved = JSON.parse(read(service))
      for (const name of unrecorded) delete saved[name]
      writeFileSync(`${options.cache}.${service.language}`, JSON.stringify(saved))
    }
    const second = await ClientGroup.start({ ...options, apiKey: 'rotated' })
    await second.expectNow(flag('pay'), expected)
    await second.expectSoon(({ log }) => log().includes('may belong to another API key'), unrecorded.length > 0)
  })

  test(
    'in a function that is frozen between calls is current, reports, and survives the loss of nodes',
    heavy,
    async () => {
      const { mesh, balancer, send, run } = await startBalanced({ count: 2 })
      const group = await ClientGroup.start({
        urls: [balancer.url, mesh.node(1).url],
        apiKey: adminKey,
        serverless: true,
      })
      const invoke = async (service: ClientService) => {
        service.signal('SIGCONT')
        return service.post('/call', { flag: 'pay', context: ann }).finally(() => service.signal('SIGSTOP'))
      }
      await group.expectNow(invoke, { value: true })
      await mesh.node(1).end('SIGTERM')
      await group.expectNow(invoke, { value: true })
      balancer.forgetConnections()
      expect(await run('off', 'pay', '--wait')).toMatchObject({ code: 0 })
      await group.expectNow(invoke, { value: false })
      const offCount = expect.objectContaining({ variation: 'off', count: group.services.length })
      await expect.poll(async () => (await send('GET', '/flags/pay/usage')).counts).toContainEqual(offCount)
      await mesh.node(0).end('SIGKILL')
      await group.expectNow(invoke, { value: false })
    },
  )
})

describe('a provider of OpenFeature', () => {
  const providerStatus = route('/provider/status')
  const resolve = (key: string, context: object = ann, type = 'Boolean', fallback: unknown = true) =>
    route('/provider/evaluate', { flag: key, context, type, fallback })
  const pay = resolve('pay')

  test('resolves each type, and a flag at 0% without a user', async () => {
    const { send, client } = await startBalanced()
    const values = Object.entries({ Boolean: false, String: '', Integer: 0, Float: 0.5, Object: { columns: 2 } })
    const metadata = { team: 'shop', tier: 2, share: 0.1, core: true }
    for (const [type, only] of values)
      await send('PUT', `/flags/${type}`, { ...on, metadata, variations: { only }, fallthrough: { variation: 'only' } })
    await send('PUT', '/flags/none', { ...on, rolloutPercentage: 0 })
    const group = await ClientGroup.start(client)
    await group.expectSoon(status, { state: 'ready' })
    await group.expectNow(route('/provider/start'), { started: true })
    for (const [type, value] of values) {
      await group.expectNow(resolve(type, ann, type, value), { value, variant: 'only', flagMetadata: metadata })
      const other = type === 'String' ? 'Boolean' : 'String'
      await group.expectNow(resolve(other, ann, type, value), { value, errorCode: 'TYPE_MISMATCH' })
    }
    await group.expectNow(resolve('none', {}), { value: false, variant: 'off' })
  })

  test('is off without a user at 0%, in any order of the weights and with a coverage of 0', heavy, async () => {
    const { send, client } = await startBalanced()
    const allTo = (first: string, last: string, coverage?: number) => ({
      rollout: {
        coverage,
        weights: [
          { variation: first, weight: 10_000 },
          { variation: last, weight: 0 },
        ],
      },
    })
    const rules = [{ if: { all: [] }, serve: allTo('off', 'on') }]
    const flags = {
      reversed: { fallthrough: allTo('off', 'on') },
      uncovered: { fallthrough: allTo('on', 'off', 0) },
      full: { fallthrough: allTo('on', 'off') },
      text: { rules, variations: { on: 'new', off: 'old' }, offVariation: 'off', fallthrough: { variation: 'on' } },
      inverted: { fallthrough: allTo('on', 'off'), variations: { on: false, off: true }, offVariation: 'off' },
    }
    for (const [key, settings] of Object.entries(flags)) await send('PUT', `/flags/${key}`, { ...on, ...settings })
    const group = await ClientGroup.start(client)
    await group.expectSoon(status, { state: 'ready' })
    await group.expectNow(route('/provider/start'), { started: true })
    for (const key of ['reversed', 'uncovered'])
      await group.expectNow(resolve(key, {}), { value: false, variant: 'off' })
    await group.expectNow(resolve('text', {}, 'String', 'new'), { value: 'old' })
    for (const key of ['full', 'inverted'])
      await group.expectNow(resolve(key, {}), { errorCode: 'TARGETING_KEY_MISSING' })
  })

  test(
    'is off without a user at 0% of a vendor algorithm, and leaves other rollouts to fall through',
    heavy,
    async () => {
      const { send, client } = await startBalanced()
      const cases = ['flagd', 'goff'].flatMap((algorithm) => {
        const at = (weight: number) => ({
          rollout: {
            algorithm,
            weights: [
              { variation: 'on', weight },
              { variation: 'off', weight: 10_000 - weight },
            ],
          },
        })
        return [
          [{ fallthrough: at(0) }, false],
          [{ fallthrough: at(0), variations: { on: true, off: false } }, false],
          [{ fallthrough: at(0), variations: { on: 'new', off: 'old' }, offVariation: 'off' }, 'old'],
          [{ fallthrough: at(5_000) }, null],
          [{ fallthrough: at(10_000) }, null],
          [{ rules: [{ if: { all: [] }, serve: at(0) }], fallthrough: { variation: 'on' } }, true],
        ] as const
      })
      for (const [index, [settings]] of cases.entries()) await send('PUT', `/flags/f${index}`, { ...on, ...settings })
      const group = await ClientGroup.start(client)
      await group.expectSoon(status, { state: 'ready' })
      await group.expectNow(route('/provider/start'), { started: true })
      for (const [index, [, value]] of cases.entries())
        await group.expectNow(async (service) => (await service.evaluate(`f${index}`)).value ?? null, value)
      await group.expectNow(resolve('f0', {}), { value: false, variant: 'off' })
    },
  )

  test('fails to start with a rejected key, which the client names', heavy, async () => {
    const { client } = await startBalanced()
    const group = await ClientGroup.start({ ...client, apiKey: 'wrong' })
    await group.expectSoon(status, { state: 'starting', error: expect.stringContaining('401') })
    await group.expectNow(flag('pay'), { errorCode: 'PROVIDER_NOT_READY' })
    await group.expectNow(route('/provider/start'), { started: false })
    await group.expectSoon(providerStatus, { status: 'FATAL' })
  })

  test('has the status of its client, and continues when it is registered again', heavy, async () => {
    const { mesh, send, client } = await startBalanced()
    await mesh.node(0).end('SIGTERM')
    const group = await ClientGroup.start(client)
    await group.expectNow(route('/provider/start'), { started: false })
    await group.expectSoon(providerStatus, { status: 'ERROR' })
    await mesh.startNode(0)
    await group.expectSoon(providerStatus, { status: 'READY' })
    await group.expectNow(route('/provider/start'), { started: true })
    await send('PUT', '/flags/new', on)
    await group.expectSoon(providerStatus, { changed: expect.arrayContaining(['new']) })
    await mesh.node(0).end('SIGTERM')
    await group.expectSoon(providerStatus, { status: 'STALE' })
    await mesh.startNode(0)
    await send('PATCH', '/flags/pay', { enabled: false })
    await group.expectSoon(pay, { value: false })
    await group.expectSoon(providerStatus, { status: 'READY' })
  })

  test(
    'needs a user for a percentage, and sends its events at its shutdown, which leaves the client open',
    heavy,
    async () => {
      const { send, client, experiment } = await startBalanced()
      await send('PUT', '/flags/half', half)
      const group = await ClientGroup.start({ ...client, serverless: true })
      await group.expectNow(route('/provider/start'), { started: true })
      const anonymous = resolve('half', {})
      await group.expectNow(anonymous, { value: true, errorCode: 'TARGETING_KEY_MISSING' })
      await group.each(async ({ language, post }) => {
        const context = { targetingKey: language }
        await post('/provider/evaluate', { flag: 'half', context, type: 'Boolean', fallback: true })
        await post('/provider/track', { event: 'buy', context, value: 9.5 })
        await post('/provider/stop', {})
      })
      await expect.poll(experiment).toMatchObject({ outcomes: group.services.length })
      await group.expectNow(status, { state: 'ready' })
    },
  )
})
