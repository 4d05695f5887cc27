import { execFileSync } from 'node:child_process'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { ask, convergence, flagKeysOf } from '../../support/cluster/api.ts'
import { until } from '../../support/cluster/until.ts'
import type { Host } from '../../support/cluster/virtual-network.ts'
import { WireMesh, type WireNode } from '../../support/cluster/wire-mesh.ts'

let mesh: WireMesh

beforeEach(() => {
  mesh = new WireMesh(3)
})

afterEach(() => mesh.stop())

/** Waits until `GET /mesh` of the node has a hint with this text. */
function untilHint(node: WireNode, text: string): Promise<string> {
  return until(`${node.url} has the hint "${text}"`, async () => {
    const hints = (await ask(node, 'GET', '/mesh'))?.body.hints as string[] | undefined
    return hints?.find((hint) => hint.includes(text)) ?? null
  })
}

async function untilNoHints(...nodes: readonly WireNode[]): Promise<void> {
  await until('there are no hints', async () => {
    const responses = await Promise.all(nodes.map((node) => ask(node, 'GET', '/mesh')))
    return responses.every((response) => (response?.body.hints as string[] | undefined)?.length === 0) ? true : null
  })
}

test('a node without flags stays unready while TCP is blocked, and both sides name the address and port', async () => {
  const [host, other] = mesh.hosts as [Host, Host]
  const first = await mesh.start(host)
  for (let i = 0; i < 30; i++) expect((await ask(first, 'POST', '/flags', { key: `f${i}` }))?.status).toBe(201)
  mesh.network.blockTcp()
  const second = await mesh.start(other, { message: 'listening' })
  await untilHint(first, `cannot send flags to ${second.url} (`)
  await untilHint(second, `cannot send flags to ${first.url} (`)
  await until('the log names the peer', async () => first.log.find(({ url }) => url === second.url) ?? null)
  const ready = await ask(second, 'GET', '/health/ready')
  expect([ready?.status, JSON.stringify(ready?.body)]).toEqual([503, expect.stringContaining(first.url)])
  mesh.network.heal()
  await convergence([first, second])
  await until('it is ready', async () => ((await ask(second, 'GET', '/health/ready'))?.status === 200 ? true : null))
  expect((await flagKeysOf(second)).size).toBe(30)
})

test('nodes on both sides of a router with NAT return a hint that names --advertise', async () => {
  const [host, router, inner] = mesh.hosts as [Host, Host, Host]
  const ip = (...command: string[]) => execFileSync('ip', command)
  const inside = '192.168.77'
  ip('link', 'add', 'flags-nat', 'netns', router.name, 'type', 'veth', 'peer', 'name', 'eth1', 'netns', inner.name)
  ip('-n', router.name, 'addr', 'add', `${inside}.1/24`, 'dev', 'flags-nat')
  ip('-n', router.name, 'link', 'set', 'flags-nat', 'up')
  ip('-n', inner.name, 'addr', 'del', `${inner.address}/24`, 'dev', 'eth0')
  ip('-n', inner.name, 'addr', 'add', `${inside}.2/24`, 'dev', 'eth1')
  ip('-n', inner.name, 'link', 'set', 'eth1', 'up')
  ip('-n', inner.name, 'route', 'add', 'default', 'via', `${inside}.1`)
  ip('netns', 'exec', router.name, 'sh', '-c', 'echo 1 > /proc/sys/net/ipv4/ip_forward')
  const rules = `table ip nat { chain post { type nat hook postrouting priority 100; oifname "eth0" masquerade; }; }`
  execFileSync('ip', ['netns', 'exec', router.name, 'nft', '-f', '-'], { input: rules })

  const seed = await mesh.start(host)
  const args = ['--host', '0.0.0.0', '--multicast', 'off', '--seeds', `${host.address}:7946`]
  const hidden = await mesh.start(inner, { args, message: 'listening' })
  const named = `${inside}.2:7946`
  expect(await untilHint(seed, named)).toContain(`${router.address}: check --advertise`)
  await until(
    'the log of the node behind the router names its address',
    async () =>
      hidden.log.find(({ hint }) =>
        String(hint).includes(`--advertise if the seed cannot reach this node at ${named}`),
      ) ?? null,
  )
})

test('a VPN that drops large packets is named with the MTU, and a suitable MTU repairs the mesh', async () => {
  const [host, other] = mesh.hosts as [Host, Host]
  const first = await mesh.start(host)
  for (let i = 0; i < 30; i++) expect((await ask(first, 'POST', '/flags', { key: `f${i}` }))?.status).toBe(201)
  mesh.network.dropLargerThan(1_280)
  const second = await mesh.start(other, { message: 'listening' })
  expect(await untilHint(first, `cannot send flags to ${second.url} (connected`)).toContain('MTU')
  for (const { name } of [host, other])
    execFileSync('ip', ['-n', name, 'link', 'set', 'eth0', 'mtu', '1280', 'gso_max_segs', '1'])
  await convergence([first, second])
  await untilNoHints(first, second)
})

test('a seed can be the virtual address of a service', async () => {
  const [host, other] = mesh.hosts as [Host, Host]
  const rules = `table ip service {
    chain out { type nat hook output priority -100; ip daddr 10.96.0.10 udp dport 7946 dnat to ${host.address}:7946; }
  }`
  execFileSync('ip', ['-n', other.name, 'route', 'add', 'default', 'via', host.address])
  execFileSync('ip', ['netns', 'exec', other.name, 'nft', '-f', '-'], { input: rules })
  const first = await mesh.start(host, { args: ['--multicast', 'off'] })
  expect((await ask(first, 'POST', '/flags', { key: 'a' }))?.status).toBe(201)
  const args = ['--multicast', 'off', '--seeds', '10.96.0.10:7946']
  const second = await mesh.start(other, { args })
  await convergence([first, second])
  await untilNoHints(first, second)
  // The first node contacts the restarted one too, so the network has a connection for both addresses.
  await second.end('SIGKILL')
  const again = await mesh.start(other, { args, dataDir: second.dataDir })
  await convergence([first, again])
  await untilNoHints(first, again)
})
