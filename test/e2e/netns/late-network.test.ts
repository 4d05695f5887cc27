import { execFileSync } from 'node:child_process'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { ask, rootOf } from '../../support/cluster/api.ts'
import { until } from '../../support/cluster/until.ts'
import type { Host } from '../../support/cluster/virtual-network.ts'
import { WireMesh, type WireNode } from '../../support/cluster/wire-mesh.ts'

let mesh: WireMesh

beforeEach(() => {
  mesh = new WireMesh(5)
})

afterEach(() => mesh.stop())

function ip(host: Host, ...command: string[]): void {
  execFileSync('ip', ['-n', host.name, ...command])
}

/** Starts an empty node that listens on all addresses. */
function startEmpty(host: Host, ...args: string[]): Promise<WireNode> {
  return mesh.start(host, { args: ['--host', '0.0.0.0', ...args], message: 'listening' })
}

function readyLineOf(node: WireNode): Record<string, unknown> | undefined {
  return node.log.find(({ msg }) => msg === 'ready')
}

test('the first node of a mesh is ready soon after its machine has a network', async () => {
  const host = mesh.hosts[0] as Host
  ip(host, 'addr', 'del', `${host.address}/24`, 'dev', 'eth0')
  const node = await startEmpty(host)
  await until('it misses the network', async () => node.log.find(({ msg }) => msg === 'no peers') ?? null)
  expect(readyLineOf(node)).toBeUndefined()
  ip(host, 'addr', 'add', `${host.address}/24`, 'dev', 'eth0')
  await until('it is ready', async () => readyLineOf(node) ?? null)
  expect(node.log.map(({ msg }) => msg)).not.toContain('no peer found, ready without flags')
})

test('a node without flags and network waits for both, unless its machine has only loopback', async () => {
  const [full, found, named, seeded, single] = mesh.hosts as [Host, Host, Host, Host, Host]
  const first = await mesh.start(full)
  for (let i = 0; i < 30; i++) expect((await ask(first, 'POST', '/flags', { key: `f${i}` }))?.status).toBe(201)
  const late = [found, named, seeded]
  for (const host of late) ip(host, 'addr', 'del', `${host.address}/24`, 'dev', 'eth0')
  ip(single, 'link', 'del', 'eth0')
  const waiting = await Promise.all([
    startEmpty(found),
    startEmpty(named, '--advertise', named.address),
    startEmpty(seeded, '--multicast', 'off', '--seeds', `${full.address}:7946`),
  ])
  const alone = await startEmpty(single)
  await until('the node on loopback is ready', async () => readyLineOf(alone) ?? null)
  expect(waiting.map(readyLineOf)).toEqual(late.map(() => undefined))

  for (const host of late) ip(host, 'addr', 'add', `${host.address}/24`, 'dev', 'eth0')
  const root = await rootOf(first)
  for (const node of waiting)
    expect(await until('it is ready', async () => readyLineOf(node) ?? null)).toMatchObject({ root })
})

test('a node joins the multicast group on an interface that has failed while another one worked', async () => {
  const [first, second] = mesh.hosts as [Host, Host]
  const allowMemberships = (count: number) =>
    execFileSync('ip', [
      'netns',
      'exec',
      first.name,
      'sh',
      '-c',
      `echo ${count} >/proc/sys/net/ipv4/igmp_max_memberships`,
    ])
  // The hosts share only this link. It is the second interface of the first host.
  const [near, far] = ['192.0.2.1', '192.0.2.2']
  ip(first, 'link', 'add', 'eth1', 'type', 'veth', 'peer', 'name', 'eth1', 'netns', second.name)
  ip(second, 'link', 'del', 'eth0')
  for (const [host, address] of [
    [first, near],
    [second, far],
  ] as const) {
    ip(host, 'addr', 'add', `${address}/24`, 'dev', 'eth1')
    ip(host, 'link', 'set', 'eth1', 'up')
  }
  allowMemberships(1)
  const node = await startEmpty(first, '--advertise', near)
  const logged = (message: string) => until(message, async () => node.log.find(({ msg }) => msg === message) ?? null)
  expect(await logged('interface cannot join the multicast group')).toMatchObject({ interface: near })
  allowMemberships(20)
  await startEmpty(second, '--advertise', far)
  await logged('interface joined the multicast group')
  await logged('member up')
})
