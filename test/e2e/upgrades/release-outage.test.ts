import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { readPercentages, shiftClock } from '../../support/cluster/release-clock.ts'
import { buildRelease } from './earlier-programs.ts'

test.each(['SIGTERM', 'SIGKILL'] as const)('0.5.0 releases stand still for two days after %s', async (signal) => {
  const program = buildRelease('508efdd')
  const machine = { dataDir: makeDirectory(), cluster: uniqueCluster(), args: ['--multicast', 'off'] }
  const old = await startNode({ ...machine, program })
  const steps = '--steps 5,25,100 --every 1h'
  for (const command of [
    'create guarded',
    `release guarded ${steps} --guard error`,
    'create unguarded',
    `release unguarded ${steps}`,
    'create dated --on',
    'rollout dated 5',
    'rollout dated 25 --at +1h',
    'rollout dated 100 --at +2h',
  ])
    await promisify(execFile)(process.execPath, [program, ...command.split(' '), '--url', old.url])
  await old.end(signal)

  const node = await startNode({ ...machine, env: shiftClock(48) })
  for (const key of ['guarded', 'unguarded'])
    expect(await readPercentages(node, key, [48, 48.9, 49.1, 50.1]), key).toEqual([5, 5, 25, 100])
  expect(await readPercentages(node, 'dated', [48])).toEqual([100])
})
