import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createHistogram } from 'node:perf_hooks'
import { expect, test } from 'vitest'
import { computeDistribution } from '../../../src/features/flood/cli/distribution.ts'
import { histogramOptions } from '../../../src/features/flood/cli/driver.ts'
import { createMeshToAsk } from '../../cli/mesh-to-ask.ts'
import { temporaryFolder } from '../../cli/temporary-folder.ts'
import { adminKey } from '../../http/access-keys.ts'
import { heavy } from '../../support/heavy.ts'

test('flood sends requests to every node equally at the given rate, and reports their results', heavy, async () => {
  const { run, beds } = await createMeshToAsk(1)
  for (const { as } of beds) await as(adminKey, 'POST', '/flags', { key: 'a', enabled: true })
  const report = join(temporaryFolder(), 'report.html')
  const load = ['--rate', '60', '--seconds', '1', '--threads', '2', '--route', 'evaluate', 'get', 'ofrep', 'bulk']
  const { code, out, err } = await run('flood', ...load, '--report', report, '--json')
  expect(code).toBe(0)
  expect(err).toContain('2 nodes, 1 s, 60 requests per second')
  const figures = JSON.parse(out)
  expect(figures).toMatchObject({ requests: 60, failed: 0, failures: {} })
  expect(figures.nodes).toMatchObject([{ answered: 30 }, { answered: 30 }])
  expect(figures.latencyMs.p50).toBeGreaterThan(0)
  expect(figures.distribution.reduce((sum: number, step: { requests: number }) => sum + step.requests, 0)).toBe(60)
  expect(readFileSync(report, 'utf8')).toContain('Load test of 2 nodes')
})

test('flood counts how many requests took how long', () => {
  const histogram = createHistogram(histogramOptions)
  for (const us of [150, 180, 900, 1_000, 1_500, 47_000]) histogram.record(us)
  expect(computeDistribution(histogram)).toEqual([
    { upToMs: 0.2, requests: 2 },
    { upToMs: 0.5, requests: 0 },
    { upToMs: 1, requests: 2 },
    { upToMs: 2, requests: 1 },
    { upToMs: 5, requests: 0 },
    { upToMs: 10, requests: 0 },
    { upToMs: 20, requests: 0 },
    { upToMs: 50, requests: 1 },
  ])
})

test('flood reports the causes of failed requests', heavy, async () => {
  const { run, env, beds } = await createMeshToAsk()
  await beds[0]?.as(adminKey, 'POST', '/flags', { key: 'a' })
  const secret = (await run('keys', 'create', 'slow', '--role', 'read', '--rate-limit', '5')).out.trim()
  env.FLAGS_API_KEY = secret
  const { out } = await run('flood', '--rate', '20', '--seconds', '1', '--threads', '1')
  expect(out).toMatch(/failed: \d+ x status 429$/m)
})

test('flood requires a flag', async () => {
  const { run } = await createMeshToAsk()
  expect(await run('flood')).toMatchObject({ code: 1, err: expect.stringContaining('The cluster has no flags') })
})
