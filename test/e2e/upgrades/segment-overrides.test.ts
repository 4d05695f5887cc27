import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { ask, convergence } from '../../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { buildRelease } from './earlier-programs.ts'

test('a node from before overrides serves the same values, and keeps them when it writes', async () => {
  const cluster = uniqueCluster()
  const env = { FLAGS_MESH_KEY: randomBytes(32).toString('base64') }
  const program = buildRelease('4fd14aef')
  const nodes = await Promise.all([
    startNode({ dataDir: makeDirectory(), cluster, env, program }),
    startNode({ dataDir: makeDirectory(), cluster, env }),
  ])
  const [old, current] = nodes
  async function send(...request: Parameters<typeof ask>): Promise<void> {
    expect((await ask(...request))?.status).toBeLessThan(300)
    await convergence(nodes)
  }
  async function expectValues(values: Record<'staging' | 'production', boolean>): Promise<void> {
    for (const node of nodes)
      for (const [name, value] of Object.entries(values))
        expect((await ask(node, 'GET', `/flags/pay/evaluate?user_id=tess&environment=${name}`))?.body).toMatchObject({
          value,
        })
  }
  await convergence(nodes)
  await send(old, 'POST', '/init', { environments: ['staging', 'production'] })
  await send(old, 'PUT', '/segments/beta', { included: ['ann'] })
  await send(old, 'PUT', '/flags/pay', {
    rules: [{ if: { segment: 'beta' }, serve: { variation: 'on' } }],
    fallthrough: { variation: 'off' },
    environments: { staging: { enabled: true }, production: { enabled: true } },
  })

  await send(current, 'POST', '/segments/beta/users?environment=staging', { add: ['tess'] })
  await expectValues({ staging: true, production: false })
  await send(old, 'PATCH', '/flags/pay?environment=staging', { rolloutPercentage: 0 })
  await expectValues({ staging: true, production: false })
  await send(current, 'POST', '/segments/beta/promote?environment=staging', {})
  await expectValues({ staging: true, production: true })
})
