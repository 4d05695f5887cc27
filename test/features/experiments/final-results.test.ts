import { expect, onTestFinished, test, vi } from 'vitest'
import { FinalResults } from '../../../src/features/experiments/final-results.ts'
import { Samples } from '../../../src/features/experiments/model/samples.ts'
import { pooled } from '../../../src/features/experiments/model/stratum.ts'
import { hashSubject } from '../../../src/features/experiments/model/subject-hash.ts'
import type { ExperimentResponse } from '../../../src/features/experiments/schemas.ts'
import { createMeshToAsk } from '../../cli/mesh-to-ask.ts'
import { adminKey } from '../../http/access-keys.ts'

const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }

async function startExperiment() {
  // Any setting gets the test a new node. A reused one would remember the experiments that other tests ended.
  const { run, beds } = await createMeshToAsk(0, { signIn: undefined })
  const { as, catalog } = beds[0]!
  await as(adminKey, 'POST', '/flags', { key: 'f', enabled: true, rolloutPercentage: 50, experiment })
  async function evaluate(): Promise<void> {
    for (let i = 0; i < 20; i++) await as(adminKey, 'GET', `/flags/f/evaluate?user_id=user-${i}`)
  }
  await evaluate()
  const read = async (key = 'f') => (await as(adminKey, 'GET', `/flags/${key}/experiment`)).json as ExperimentResponse
  const running = await read()
  return {
    run,
    as,
    catalog,
    evaluate,
    read,
    running,
    final: { subjects: 20, events: running.events, endedAt: expect.any(String) },
  }
}

test('results stay readable after the end, and the experiment resumes if it comes back', async () => {
  const { run, as, read, running, final } = await startExperiment()
  await run('experiment', 'f', '--end')
  expect(await read()).toMatchObject(final)
  expect((await run('experiment', 'f')).out).toMatch(/^Final results, ended .*purchase +on/s)
  await as(adminKey, 'PATCH', '/flags/f', { experiment })
  expect(await read()).toEqual(running)
})

test('results survive a rollout to 100%, which moves the control group', async () => {
  const { run, evaluate, read, final } = await startExperiment()
  await run('rollout', 'f', '100')
  onTestFinished(() => void vi.useRealTimers())
  vi.setSystemTime(Date.now() + 5_000)
  await evaluate()
  expect(await read()).toMatchObject(final)
  await run('experiment', 'f', '--end')
  expect(await read()).toMatchObject(final)
})

test('results survive other metrics and a rename', async () => {
  const { run, read, final } = await startExperiment()
  await run('experiment', 'f', '--event', 'refund')
  await run('rename', 'f', 'g')
  expect(await read('g')).toMatchObject({ subjects: 0, earlier: [final] })
})

test('results survive the deletion of the flag', async () => {
  const { as, read, final } = await startExperiment()
  await as(adminKey, 'DELETE', '/flags/f')
  expect(await read()).toMatchObject(final)
})

test("a node keeps an ended comparison's subjects for an hour, so that an undo loses none", () => {
  const samples = new Samples({ run: 'a', read: () => undefined })
  const comparison = { kind: 'experiment', id: 'c', variations: ['on', 'off'], events: [] } as const
  samples.expose({ comparison, stratum: pooled, variation: 0, hash: hashSubject('1'.repeat(64)), bucket: 0 }, 0)
  samples.retain(new Set(), 0)
  samples.retain(new Set(), 3_599_000)
  expect(samples.of(comparison)?.subjects).toBe(1)
  samples.retain(new Set(), 3_600_000)
  expect(samples.of(comparison)?.subjects).toBe(0)
})

test('a run that starts over after a late undo does not replace the final results', async () => {
  const { run, catalog } = await startExperiment()
  await run('experiment', 'f', '--end')
  const results = new FinalResults(catalog)
  await expect.poll(() => results.list('default', 'f', [])).toHaveLength(1)
  const first = results.list('default', 'f', [])[0]!
  const since = new Date(Date.now() + 2 * 3_600_000).toISOString()
  const second = { ...first, report: { ...first.report, since, endedAt: since, subjects: 50 } }
  expect(results.list('default', 'f', [second])).toEqual([second, first])
})
