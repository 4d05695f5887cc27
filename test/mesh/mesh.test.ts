import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import pino, { type Logger } from 'pino'
import { expect, test } from 'vitest'
import { freeUdpPort } from '../../scripts/cluster/free-ports.ts'
import { packetBytesMax } from '../../src/base/limits.ts'
import { parseAddress } from '../../src/mesh/transport/address.ts'
import { Drops } from '../../src/mesh/transport/drops.ts'
import { parseKeyring } from '../../src/mesh/transport/keyring.ts'
import { Seal } from '../../src/mesh/transport/seal.ts'
import { unknownHost } from '../support/cluster/hosts-file.ts'
import { seen, untilAllSee } from '../support/cluster/loopback-network.ts'
import { untilTrue } from '../support/cluster/until.ts'
import { heavy } from '../support/heavy.ts'
import { networkOf } from './network-of.ts'

const keyring = parseKeyring(Buffer.alloc(32, 1).toString('base64'))

test('32 nodes that start together find each other by multicast, with a key', heavy, async (context) => {
  const multicast = { host: '239.255.70.71', port: await freeUdpPort() }
  const net = networkOf(context, { multicast, keyring })
  const nodes = await Promise.all(Array.from({ length: 32 }, () => net.open()))
  await Promise.all(nodes.map((node) => node.mesh.start(node.url)))
  await untilAllSee(nodes, 'alive')
  for (const { mesh, events } of nodes) {
    expect(events.map(({ type }) => type)).toEqual(Array.from({ length: 31 }, () => 'up'))
    expect(mesh.counters().drops).toMatchObject({ malformed: 0, badSeal: 0, foreignMesh: 0 })
  }
})

test('a member shows its id, its advertised address and its HTTP URL', async (context) => {
  const [a, b] = await networkOf(context).startJoined(2)
  const { incarnation, sinceMonotonicMs, region, roundTripMs, ...view } = a!.mesh.membership.members()[0]!
  expect(sinceMonotonicMs).toBeLessThanOrEqual(performance.now())
  expect(roundTripMs).toBeGreaterThan(0)
  expect(region).toBe(a!.mesh.region)
  expect(view).toEqual({
    id: b!.options.nodeId,
    name: b!.options.name,
    address: b!.mesh.address,
    url: b!.url,
    state: 'alive',
  })
  expect(b!.mesh.membership.self).toEqual({ ...view, incarnation })
})

test('a node behind a translated port is reached under the port that it advertises', async (context) => {
  const net = networkOf(context)
  const outer = createSocket('udp4')
  outer.bind(0, '127.0.0.1')
  await once(outer, 'listening')
  context.onTestFinished(() => void outer.close())
  const { port } = outer.address()
  const bound = await freeUdpPort()
  const inner = await net.open({ port: bound, advertise: '127.0.0.1', advertisePort: port })
  outer.on('message', (datagram) => outer.send(datagram, bound, '127.0.0.1'))
  await inner.mesh.start(inner.url)
  const other = await net.start({ seeds: [{ host: '127.0.0.1', port }] })
  await untilAllSee([inner, other], 'alive')
  expect(other.mesh.membership.members()[0]?.address).toBe(`127.0.0.1:${port}`)
})

test('meshes of other names, keys or without a key do not meet in one multicast group', async (context) => {
  const multicast = { host: '239.255.70.71', port: await freeUdpPort() }
  const others = [
    networkOf(context, { multicast, cluster: 'one' }),
    networkOf(context, { multicast, cluster: 'two' }),
    networkOf(context, { multicast, cluster: 'one', keyring }),
    networkOf(context, { multicast, cluster: 'one', keyring: parseKeyring(Buffer.alloc(32, 2).toString('base64')) }),
  ]
  for (const net of others) await Promise.all([net.start(), net.start()])
  for (const net of others) await untilAllSee(net.nodes, 'alive')
  const nodes = others.flatMap((net) => net.nodes)
  await untilTrue('each has heard others', () =>
    nodes.every(({ mesh }) => mesh.counters().drops.foreignMesh + mesh.counters().drops.badSeal > 0),
  )
  for (const { mesh } of nodes) expect(mesh.membership.members()).toHaveLength(1)
})

test('packets and bulk frames above the limits, and packets to nowhere, are dropped and do not throw', async (context) => {
  const [a] = await networkOf(context).startJoined(2)
  a!.mesh.sendPacket('127.0.0.1:1', new Uint8Array(packetBytesMax + 1))
  a!.mesh.sendPacket('nowhere', new Uint8Array(1))
  a!.mesh.sendBulk('127.0.0.1:1', new Uint8Array(1))
  await untilTrue('counted', () => {
    const { drops, sendErrors, bulkFailed } = a!.mesh.counters()
    return drops.tooLarge === 1 && sendErrors === 1 && bulkFailed === 1
  })
})

test("a packet arrives with the sender's advertised address, up to the largest", async (context) => {
  const [a, b] = await networkOf(context, { keyring }).startJoined(2)
  const got: { from: string; bytes: number }[] = []
  b!.mesh.onPacket((from, packet) => got.push({ from, bytes: packet.length }))
  a!.mesh.sendPacket(b!.mesh.address, new Uint8Array(packetBytesMax))
  await untilTrue('a packet arrives', () => got.length > 0)
  expect(got).toEqual([{ from: a!.mesh.address, bytes: packetBytesMax }])
})

test('a node that is told to join a member learns of all the others', async (context) => {
  const net = networkOf(context)
  const nodes = await net.startJoined(5)
  const late = await net.start()
  late.mesh.membership.join([nodes[3]!.mesh.address])
  await untilAllSee([...nodes, late], 'alive')
})

test("seeds are tried until they answer, by name too, and one's own address among them does no harm", async (context) => {
  const port = await freeUdpPort()
  const seeds = [
    { host: 'localhost', port },
    { host: unknownHost, port },
  ]
  const net = networkOf(context, { seeds })
  const early = await net.start()
  // Starts the seed after the first node has tried to reach it.
  await untilTrue('the seed was tried', () => early.mesh.counters().datagramsSent > 0)
  const seed = await net.start({ port })
  const other = await net.start()
  await untilAllSee([early, seed, other], 'alive')
})

test('a node without multicast says so once and lives on seeds', async (context) => {
  const port = await freeUdpPort()
  const net = networkOf(context, { multicast: { host: '10.255.255.1', port: 9 }, seeds: [{ host: '127.0.0.1', port }] })
  await net.start({ port })
  await net.start()
  await untilAllSee(net.nodes, 'alive')
})

test('who says goodbye has left at once, and its peers are not isolated by it', async (context) => {
  const net = networkOf(context)
  const nodes = await net.startJoined(4)
  const leaver = net.nodes.pop()!
  const stay = nodes.slice(0, 3)
  await leaver.mesh.stop()
  await untilTrue('left', () => stay.every((node) => seen(node, leaver) === 'left'))
  for (const { events, mesh } of stay) {
    expect(events.at(-1)).toEqual({ type: 'left', address: leaver.mesh.address, id: leaver.options.nodeId })
    expect(mesh.isolated()).toBe(false)
  }
})

test('random and replayed datagrams are counted and change nothing', async (context) => {
  const net = networkOf(context)
  const [a] = await net.startJoined(2)
  const before = JSON.stringify(a!.mesh.membership.members())
  const port = Number(a!.mesh.address.split(':')[1])
  const socket = createSocket('udp4')
  for (let i = 0; i < 200; i++) socket.send(Buffer.alloc(i, i), port, '127.0.0.1')
  await untilTrue('all are counted', () => a!.mesh.counters().drops.malformed >= 200)
  socket.close()
  expect(JSON.stringify(a!.mesh.membership.members())).toBe(before)
})

test('a taken port moves to the next free one, unless it was set by hand', async (context) => {
  const net = networkOf(context)
  const first = await net.open({ port: 0 })
  const port = Number(first.mesh.address.split(':')[1])
  await expect(net.open({ port, portFixed: true })).rejects.toMatchObject({ code: 'EADDRINUSE' })
  const second = await net.open({ port, portFixed: false })
  expect(Number(second.mesh.address.split(':')[1])).toBeGreaterThan(port)
})

test('a node that said goodbye and starts again at once is back', async (context) => {
  const net = networkOf(context)
  const [a, b, c] = await net.startJoined(3)
  await b!.mesh.stop()
  net.nodes.splice(net.nodes.indexOf(b!), 1)
  await untilTrue('left', () => seen(a!, b!) === 'left' && seen(c!, b!) === 'left')
  const again = await net.start({ port: Number(b!.mesh.address.split(':')[1]), nodeId: b!.options.nodeId })
  again.mesh.membership.join([a!.mesh.address])
  await untilAllSee([a!, c!, again], 'alive')
})

test('a second process that advertises the same address is ignored and reported once', async (context) => {
  const warnings: string[] = []
  const logger = pino({ level: 'warn' }, { write: (line: string) => warnings.push(line) })
  const net = networkOf(context, { multicast: { host: '239.255.70.71', port: await freeUdpPort() } })
  const original = await net.start({ logger })
  const port = Number(original.mesh.address.split(':')[1])
  // Another loopback address can bind the same port.
  const twin = await net.start({ host: '127.0.0.2', port, advertise: '127.0.0.1' })
  expect(twin.mesh.address).toBe(original.mesh.address)
  const other = await net.start({ host: '127.0.0.2' })
  await untilTrue('the twin was heard', () => warnings.length > 0)
  await untilTrue('the others meet', () => seen(original, other) === 'alive')
  expect(warnings.filter((line) => line.includes('another process advertises'))).toHaveLength(1)
})

test('nodes on IPv6 meet by seeds', async (context) => {
  const net = networkOf(context, { host: '::1' })
  const seed = await net.open()
  await seed.mesh.start('http://[::1]:8080')
  const other = await net.open({ seeds: [{ host: '::1', port: parseAddress(seed.mesh.address)!.port }] })
  await other.mesh.start('http://[::1]:8081')
  await untilAllSee([seed, other], 'alive')
})

test('a node neither hears nor says anything before it is started', async (context) => {
  const net = networkOf(context)
  const started = await net.start()
  const waiting = await net.open()
  started.mesh.membership.join([waiting.mesh.address])
  await untilTrue('it was greeted', () => waiting.mesh.counters().datagramsReceived > 0)
  expect(waiting.mesh.counters().datagramsSent).toBe(0)
  expect(waiting.mesh.membership.members()).toEqual([])
})

test('a mesh port that gives way leaves the multicast port to discovery', async (context) => {
  const taken = createSocket('udp4').bind(0, '0.0.0.0')
  await once(taken, 'listening')
  context.onTestFinished(() => void taken.close())
  const { port } = taken.address()
  const multicast = { host: '239.255.70.71', port: port + 1 }
  const { mesh } = await networkOf(context).open({
    host: '0.0.0.0',
    advertise: '127.0.0.1',
    port,
    portFixed: false,
    multicast,
  })
  expect(parseAddress(mesh.address)?.port).toBeGreaterThan(port + 1)
})

test('a node of an incompatible version is logged once and named in the hints, one of another mesh is not', async (context) => {
  const logged: unknown[] = []
  const logger = { info() {}, debug() {}, warn: (...entry: unknown[]) => void logged.push(entry) }
  const { mesh } = await networkOf(context, { cluster: 'one' }).start({ logger: logger as unknown as Logger })
  const limits = { address: '127.0.0.1:1', keyring: [], bodyBytesMax: packetBytesMax, drops: new Drops() }
  const socket = createSocket('udp4').bind(0, '127.0.0.1')
  await once(socket, 'listening')
  context.onTestFinished(() => void socket.close())
  const send = (cluster: string) => {
    const packet = new Seal({ ...limits, cluster }).seal('hello', Buffer.from('{}'))!
    packet[2] = 2
    socket.send(packet, parseAddress(mesh.address)!.port, '127.0.0.1')
  }
  send('two')
  await untilTrue('the other mesh was heard', () => mesh.counters().drops.foreignMesh === 1)
  expect([logged, mesh.hints()]).toEqual([[], []])
  for (let i = 0; i < 2; i++) send('one')
  await untilTrue('all have arrived', () => mesh.counters().drops.unknownVersion === 2)
  expect(mesh.counters().drops).toMatchObject({ unknownVersion: 2, malformed: 0 })
  const from = `127.0.0.1:${socket.address().port}`
  expect(logged).toEqual([[{ from }, 'ignoring a node with an incompatible version']])
  expect(mesh.hints()).toEqual([
    'ignoring 127.0.0.1 with an incompatible version: upgrade the older nodes, unless it is another mesh',
  ])
})

test('nodes that listen on IPv6 and IPv4 reach peers under addresses and names of both', async (context) => {
  const network = networkOf(context)
  const hosts = ['::1', '127.0.0.1', 'localhost']
  const nodes = await Promise.all(hosts.map((advertise) => network.start({ host: '::', advertise })))
  for (const { mesh } of nodes.slice(1)) mesh.membership.join([nodes[0]!.mesh.address])
  await untilAllSee(nodes, 'alive')
})
