import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { signIn } from '../../compatibility/recordings.ts'
import { ask, convergence } from '../../support/cluster/api.ts'
import { type NodeProcess, uniqueCluster } from '../../support/cluster/node-process.ts'
import { buildRelease, testedReleases } from './earlier-programs.ts'
import { startMachine } from './machine.ts'

const key = 'an-admin-key-for-tests'

test.each(testedReleases)('a node of %s keeps rights and proposals, and passes them on', async (release) => {
  const earlier = buildRelease(release)
  const cluster = uniqueCluster()
  const env = { FLAGS_MESH_KEY: randomBytes(32).toString('base64'), FLAGS_ADMIN_KEY: key, ...signIn }
  const [old, first] = await Promise.all([startMachine(cluster, env, earlier), startMachine(cluster, env)])
  const send = (node: NodeProcess, method: string, path: string, body?: unknown) => ask(node, method, path, body, key)
  const grant = { claim: 'groups', value: 'platform', role: 'admin' }
  expect((await send(first.node, 'POST', '/grants', grant))?.status).toBe(201)
  expect((await send(first.node, 'DELETE', '/sessions/ada'))?.status).toBe(204)
  expect((await send(first.node, 'PUT', '/protections/production', { approvals: 2 }))?.status).toBe(200)
  const proposed = await send(first.node, 'POST', '/flags?propose=true', { key: 'new', enabled: true })
  expect(proposed?.status).toBe(202)
  // Nodes of 8c66878 lose data of the last 200 ms before a stop. This write waits for the disk of all nodes.
  expect((await send(first.node, 'POST', '/flags?ack=all', { key: 'later' }))?.status).toBe(201)
  await convergence([old.node, first.node], key)
  await first.node.end('SIGTERM')
  await old.node.end('SIGTERM')
  old.node = await old.start(earlier)
  const second = await startMachine(cluster, env)
  await convergence([old.node, second.node], key)
  expect((await send(second.node, 'GET', '/grants'))?.body).toMatchObject({ grants: [grant] })
  expect((await send(second.node, 'GET', `/proposals/${proposed?.body.id}`))?.body).toEqual(proposed?.body)
  expect((await send(second.node, 'GET', '/audit'))?.body.entries).toHaveLength(5)
})
