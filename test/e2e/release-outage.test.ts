import { expect, test } from 'vitest'
import { convergence } from '../support/cluster/api.ts'
import { uniqueCluster } from '../support/cluster/node-process.ts'
import { createMachine, hourMs, readPercentages, releaseIn } from '../support/cluster/release-clock.ts'

test('time-based releases keep their dates through an outage, even if a stale node starts first', async () => {
  const cluster = uniqueCluster()
  const [startA, startB] = [createMachine(cluster), createMachine(cluster)]
  const a = await startA(0)
  const b = await startB(0, { seed: a })
  await releaseIn(b, hourMs, 'finished')
  await releaseIn(b, 30 * hourMs, 'running')
  await b.end('SIGKILL')
  await a.end('SIGKILL')

  const stale = await startB(24)
  const nodes = [stale, await startA(24, { seed: stale })]
  await convergence(nodes)
  for (const node of nodes) {
    expect(await readPercentages(node, 'finished', [24])).toEqual([100])
    expect(await readPercentages(node, 'running', [29.9, 30.1])).toEqual([5, 100])
  }
})
