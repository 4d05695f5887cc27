// @module-tag heavy
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { Agent, get } from 'node:http'
import { connect } from 'node:net'
import { hostname } from 'node:os'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, expect, test } from 'vitest'
import { readConfig } from '../../src/config/config.ts'
import { ask, convergence } from '../support/cluster/api.ts'
import { unknownHost } from '../support/cluster/hosts-file.ts'
import { type NodeProcess, whenReady } from '../support/cluster/launch.ts'
import { runMain, spawnForTest, startNode, uniqueCluster } from '../support/cluster/node-process.ts'
import { until } from '../support/cluster/until.ts'

const start = (options: { args?: readonly string[]; env?: NodeJS.ProcessEnv; cluster?: string } = {}) =>
  startNode({ dataDir: ':memory:', cluster: uniqueCluster(), ...options })

/** Two nodes that see each other. */
async function startTwo(first: readonly string[], second: readonly string[]): Promise<[NodeProcess, NodeProcess]> {
  const cluster = uniqueCluster()
  const nodes = await Promise.all([start({ cluster, args: first }), start({ cluster, args: second })])
  await convergence(nodes)
  return nodes
}

const saying = (node: NodeProcess, what: string) =>
  until(`the log says "${what}"`, async () => node.log.find((line) => JSON.stringify(line).includes(what)) ?? null)

test('a node with an unread log stops on SIGTERM, and SIGUSR1 does not start the debugger', async () => {
  const child = spawnForTest(['--port', '0', '--mesh-port', '0', '--multicast', 'off', '--data-dir', ':memory:'])
  let errors = ''
  child.stderr?.on('data', (text) => {
    errors += text
  })
  await whenReady(child)
  child.kill('SIGUSR1')
  child.stdout?.destroy()
  const exited = once(child, 'exit')
  child.kill('SIGTERM')
  expect(await exited).toEqual([0, null])
  expect(errors).not.toContain('Debugger')
})

const links = {
  FLAGS_PORT: 'tcp://10.96.0.1:8080',
  FLAGS_SERVICE_HOST: '10.96.0.1',
  FLAGS_PORT_8080_TCP_ADDR: '10.96.0.1',
}
/** For tests that only read its log. */
const logging = await startNode(
  { dataDir: ':memory:', cluster: uniqueCluster(), env: { ...links, FLAGS_CLUSTRE: 'blue' } },
  afterAll,
)

test('the service link of Kubernetes for a service that is called flags is ignored, and named', async () => {
  const reason = expect.stringContaining('FLAGS_PORT is a Kubernetes service link')
  expect(await saying(logging, 'service link')).toMatchObject({ level: 'warn', reason })
})

test('a variable with a slip in its name is ignored, and named; those of a service link are not among them', async () => {
  await saying(logging, 'FLAGS_CLUSTRE is unknown')
  expect(logging.log.filter(({ reason }) => String(reason).includes('is unknown'))).toHaveLength(1)
})

test.each(['True', 'TRUE', '1', 'yes', 'On'])('FLAGS_INSECURE=%s is true', (text) => {
  expect(readConfig(['--host', '0.0.0.0'], { FLAGS_INSECURE: text }).host).toBe('0.0.0.0')
})

test('on SIGHUP, SIGTERM and SIGINT a node drains, says goodbye and ends with 0', async () => {
  const cluster = uniqueCluster()
  const stayer = await start({ cluster })
  const goodbyes = () => stayer.log.filter(({ msg }) => msg === 'member left').length
  for (const [i, signal] of (['SIGHUP', 'SIGTERM', 'SIGINT'] as const).entries()) {
    const leaver = await start({ cluster, args: ['--drain-ms', '200'] })
    await convergence([stayer, leaver])
    expect([signal, await leaver.end(signal)]).toEqual([signal, 0])
    await expect.poll(goodbyes, { message: signal }).toBe(i + 1)
  }
})

test('the log names unresolved seeds, unresponsive seeds and nodes with another mesh key', async () => {
  const cluster = uniqueCluster()
  const key = () => randomBytes(32).toString('base64')
  const args = ['--seeds', `${unknownHost}:7946,127.0.0.1:9`, '--new-mesh', '--mesh-key', key()]
  const [node] = await Promise.all([start({ cluster, args }), start({ cluster, args: ['--mesh-key', key()] })])
  await saying(node, `cannot resolve the seed ${unknownHost}:7946`)
  await saying(node, 'no answer from the seed 127.0.0.1:9')
  await until('the hints stand in /mesh', async () => {
    const hints = (await ask(node, 'GET', '/mesh'))?.body.hints as string[]
    return hints.some((hint) => hint.includes('different --mesh-key')) && hints.length === 3 ? true : null
  })
  const { out } = await runMain(['members'], { FLAGS_URL: node.url })
  expect(out).toContain('no answer from the seed 127.0.0.1:9')
})

test('--log-level warn includes dead members, and the command members shows when they were last seen', async () => {
  const [watcher, doomed] = await startTwo(['--name', 'watcher'], ['--name', 'doomed'])
  await doomed.end('SIGKILL')
  const warning = await saying(watcher, 'member down')
  expect(warning).toMatchObject({ level: 'warn', name: 'watcher', node: expect.stringMatching(/^[0-9a-f]{16}$/) })
  const { out } = await runMain(['members'], { FLAGS_URL: watcher.url })
  expect(out).toMatch(/doomed .* dead .* \d+\.\d s ago/)
})

test('every line of the log has an ISO time, the level, and the name and id of the node', async () => {
  await ask(logging, 'POST', '/flags', { key: 'a' })
  await ask(logging, 'POST', '/flags', { key: 'a' })
  expect(await saying(logging, 'write rejected')).toMatchObject({ code: 'ALREADY_EXISTS', status: 409 })
  const known = logging.log.findIndex(({ node }) => node !== undefined)
  expect(logging.log.length - known).toBeGreaterThan(3)
  for (const [i, line] of logging.log.entries()) {
    expect(line).toMatchObject({
      time: expect.stringMatching(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/),
      level: expect.stringMatching(/^(info|warn)$/),
      name: hostname().slice(0, 64),
      ...(i >= known && { node: expect.any(String) }),
    })
  }
})

test('a draining node is not ready, answers requests, closes their connections, and stops immediately after a second signal', async () => {
  const node = await start({ args: ['--drain-ms', '600000'] })
  await ask(node, 'POST', '/flags', { key: 'a', enabled: true })
  const ended = node.end('SIGTERM')
  await until('it is not ready', async () => ((await ask(node, 'GET', '/health/ready'))?.status === 503 ? true : null))
  const response = await fetch(`${node.url}/flags/a/evaluate?user_id=u`)
  expect(response.status).toBe(200)
  expect(response.headers.get('connection')).toBe('close')
  process.kill(node.pid, 'SIGTERM')
  expect(await ended).toBe(1)
})

test('a draining node answers requests that are still arriving', async () => {
  const node = await start({ args: ['--drain-ms', '600000'] })
  const agent = new Agent({ keepAlive: true })
  const failures: string[] = []
  let asked = 0
  let stopped = false
  const client = async () => {
    while (!stopped) {
      const request = get(`${node.url}/health/live`, { agent })
      await once(request, 'response').then(
        async ([response]) => once(response.resume(), 'end'),
        (error) => failures.push(String(error)),
      )
      asked++
      await delay(3 * Math.random())
    }
  }
  const clients = Array.from({ length: 60 }, client)
  await until('all have a connection that is in use', async () => (asked > 600 ? true : null))
  process.kill(node.pid, 'SIGTERM')
  await until('it drains', async () => ((await ask(node, 'GET', '/health/ready'))?.status === 503 ? true : null))
  const before = asked
  await until('all have asked again', async () => (asked > before + 120 ? true : null))
  stopped = true
  await Promise.all(clients)
  agent.destroy()
  expect(failures).toEqual([])
})

test('the health check of HAProxy, which sends HTTP/1.0 without a Host header, succeeds', async () => {
  const socket = connect(Number(new URL(logging.url).port), '127.0.0.1').setEncoding('utf8')
  socket.write('GET /health/ready HTTP/1.0\r\n\r\n')
  expect(await text(socket)).toMatch(/^HTTP\/1\.1 200 /)
})

const numbered = (count: number) =>
  Array.from({ length: count }, (_, i) => ({ key: `f${i}`, enabled: true, description: 'x'.repeat(200) }))

test.each([[[]], [['--workers', '2']]])(
  'a node that stops right after an import gives it to its peer %j',
  async (args) => {
    const [stayer, leaver] = await startTwo([], args)
    expect((await ask(leaver, 'POST', '/import', { flags: numbered(300) }))?.status).toBe(200)
    expect(await leaver.end('SIGTERM')).toBe(0)
    await until('the peer has all flags', async () => {
      const flags = (await ask(stayer, 'GET', '/export'))?.body.flags as unknown[]
      return flags.length === 300 ? true : null
    })
    await saying(leaver, 'a peer has all writes')
  },
)

test('a node whose only peer hangs stops after --hand-over-ms, and logs how many writes only its disk has', async () => {
  const [peer, leaver] = await startTwo([], ['--hand-over-ms', '300'])
  process.kill(peer.pid, 'SIGSTOP')
  for (const key of ['a', 'b', 'c']) await ask(leaver, 'POST', '/flags', { key })
  expect(await leaver.end('SIGTERM')).toBe(0)
  expect(await saying(leaver, 'only this disk has the last writes')).toMatchObject({ level: 'warn', writes: 3 })
  process.kill(peer.pid, 'SIGCONT')
})
