import { execFileSync } from 'node:child_process'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { convergence, meshOf } from '../../support/cluster/api.ts'
import { WireMesh } from '../../support/cluster/wire-mesh.ts'

let mesh: WireMesh

beforeEach(() => {
  mesh = new WireMesh(2)
})

afterEach(() => mesh.stop())

test('hosts with a bridge of containers before their outward interface advertise the address of the default route, and meet', async () => {
  for (const { name } of mesh.hosts) {
    const inside = (...command: string[]) => execFileSync('ip', ['-n', name, ...command])
    inside('link', 'add', 'docker0', 'index', '20', 'type', 'bridge')
    inside('addr', 'add', '172.17.0.1/16', 'dev', 'docker0')
    inside('link', 'set', 'docker0', 'up')
    inside('route', 'add', 'default', 'dev', 'eth0')
  }
  const nodes = await mesh.startAll(mesh.hosts, { args: ['--host', '0.0.0.0', '--insecure'] })
  await convergence(nodes)
  const advertised = await Promise.all(
    nodes.map(async (node) => (await meshOf(node)).members[0]?.address.split(':')[0]),
  )
  expect(advertised).toEqual(mesh.hosts.map(({ address }) => address))
})
