import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { ask, convergence } from '../../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { buildRelease } from './earlier-programs.ts'

const plain = { enabled: true, variations: { on: true, off: false }, offVariation: 'off' }
const shares = [
  { variation: 'on', weight: 5_000 },
  { variation: 'off', weight: 5_000 },
]
const serve = { variation: 'on' }
/** The releases before schema 3. */
const older = ['8c66878', '2e21b59', '0794973']
/** Properties that need schema 3. */
const newer: Readonly<Record<string, object>> = {
  dates: { rules: [{ if: { attribute: 'signedUp', op: 'after', values: ['-30d'] }, serve }] },
  fallback: { fallthrough: { rollout: { bucketBy: ['userId', 'deviceId'], weights: shares } } },
  hours: { rules: [{ if: { during: { from: '09:00', to: '17:00', timeZone: 'Europe/Berlin' } }, serve }] },
  needs: { prerequisites: [{ flag: 'base', variations: ['on'], enabled: true }] },
  schema: { schema: { type: 'boolean' } },
  servers: { availableTo: ['server'] },
}

test.each(older)('a node of %s reports flags with newer properties, or serves them as before', async (release) => {
  const cluster = uniqueCluster()
  const env = { FLAGS_MESH_KEY: randomBytes(32).toString('base64') }
  const program = buildRelease(release)
  const [old, current] = await Promise.all([
    startNode({ dataDir: makeDirectory(), cluster, env, program }),
    startNode({ dataDir: makeDirectory(), cluster, env }),
  ])
  await convergence([old, current])
  const send = async (method: string, path: string, body: object) =>
    expect((await ask(current, method, path, body))?.status).toBeLessThan(300)
  await send('POST', '/flags', { key: 'base', ...plain, fallthrough: serve })
  for (const key of Object.keys(newer))
    await send('POST', '/flags', { key: `old-${key}`, ...plain, fallthrough: serve })
  await convergence([old, current])
  for (const [key, properties] of Object.entries(newer)) {
    await send('PATCH', `/flags/old-${key}`, properties)
    await send('POST', '/flags', { key: `new-${key}`, ...plain, fallthrough: serve, ...properties })
  }
  await convergence([old, current])

  const evaluated = async (path: string) => (await ask(old, 'GET', `/flags/${path}`))?.body
  for (const key of Object.keys(newer)) {
    expect(await evaluated(`old-${key}/evaluate`)).toMatchObject({ variation: 'on' })
    expect(await evaluated(`new-${key}/evaluate`)).toMatchObject({ variation: null, error_code: 'PARSE_ERROR' })
  }
  await send('POST', '/flags/base/rollout', { percentage: 0, keepExisting: 'assigned' })
  await convergence([old, current])
  expect(await evaluated('base/evaluate?user_id=a&assigned=base=on')).toMatchObject({ variation: 'on' })
  expect(await evaluated('base/evaluate?user_id=a')).toMatchObject({ variation: 'off' })
})
