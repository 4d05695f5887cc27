import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { expect, test } from 'vitest'
import { freeUdpPort } from '../../../scripts/cluster/free-ports.ts'
import { seededRandom } from '../../../src/base/random.ts'
import { MulticastDiscovery, type MulticastOptions } from '../../../src/mesh/discovery/multicast-discovery.ts'
import { until } from '../../support/cluster/until.ts'

/** Starts the discovery of a node on loopback, which also receives its own announcements. */
async function start(options: Partial<MulticastOptions>): Promise<MulticastDiscovery> {
  return MulticastDiscovery.start({
    group: { host: '239.255.70.71', port: await freeUdpPort() },
    interfaces: () => ['127.0.0.1'],
    random: seededRandom(1),
    logger: { info: () => {}, warn: () => {}, debug: () => {} },
    announcement: () => new Uint8Array(1),
    namelessAnnouncement: () => new Uint8Array(1),
    memberCount: () => 0,
    onDatagram: () => {},
    ...options,
  })
}

test('a node that has met a member announces itself less often', async (context) => {
  const announcedMs: number[] = []
  const announce = () => {
    announcedMs.push(performance.now())
    return new Uint8Array(1)
  }
  const discovery = await start({
    announcement: announce,
    namelessAnnouncement: announce,
    memberCount: () => (announcedMs.length > 1 ? 1 : 0),
  })
  context.onTestFinished(() => discovery.stop())
  const [, second, third] = await until('three announcements', () =>
    Promise.resolve(announcedMs.length >= 3 ? (announcedMs as [number, number, number]) : null),
  )
  expect(third - second).toBeGreaterThan(1_000)
})

test('a node skips its announcements while it receives enough of others', async (context) => {
  let [turns, announcements] = [0, 0]
  const announce = () => new Uint8Array(++announcements)
  let discovery: MulticastDiscovery | undefined
  discovery = await start({
    // Called at the beginning of each turn.
    interfaces() {
      for (let i = 0; i < 6; i++) discovery?.onAnnouncement(false)
      turns++
      return ['127.0.0.1']
    },
    announcement: announce,
    namelessAnnouncement: announce,
  })
  context.onTestFinished(() => discovery.stop())
  await until('three turns', () => Promise.resolve(turns >= 3 || null))
  expect(announcements).toBe(1)
})

test('an interface that cannot join the group is logged once, also if another one has joined', async (context) => {
  const warnings: object[] = []
  let announcements = 0
  const announce = () => {
    announcements++
    return new Uint8Array(1)
  }
  const discovery = await start({
    // No interface has the second address.
    interfaces: () => ['127.0.0.1', '192.0.2.1'],
    logger: { info: () => {}, warn: (details: object) => warnings.push(details), debug: () => {} },
    announcement: announce,
    namelessAnnouncement: announce,
  })
  context.onTestFinished(() => discovery.stop())
  await until('three announcements', () => Promise.resolve(announcements >= 3 || null))
  expect(warnings).toMatchObject([{ interface: '192.0.2.1' }])
})

test('a node that cannot join the group reports this once, and joins as soon as it can', async (context) => {
  const group = { host: '239.255.70.71', port: await freeUdpPort() }
  const other = createSocket('udp4').bind(group.port, group.host)
  await once(other, 'listening')
  const warnings: string[] = []
  let [attempts, received] = [0, 0]
  const announce = () => {
    attempts++
    return new Uint8Array(1)
  }
  const discovery = await start({
    group,
    logger: {
      info: () => {},
      warn: (_details: object, message?: string) => warnings.push(message ?? ''),
      debug: () => {},
    },
    announcement: announce,
    namelessAnnouncement: announce,
    onDatagram: () => received++,
  })
  context.onTestFinished(() => discovery.stop())
  await until('three attempts', () => Promise.resolve(attempts >= 3 || null))
  expect(received).toBe(0)
  other.close()
  await until('the node receives its own announcement', () => Promise.resolve(received > 0 || null))
  expect(warnings).toEqual(['multicast discovery failed'])
})
