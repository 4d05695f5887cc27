import { availableParallelism } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import type { Crowd } from './crowd/crowd.ts'
import { flagsCrowd } from './crowd/flags.ts'
import { findSerf, serfCrowd } from './crowd/serf.ts'
import { statsOf } from './support/process-stats.ts'
import { publish, tenth } from './support/report.ts'

/**
 * Starts many real nodes together, lets them idle, and pauses half of them. Does the same with Serf if it is on the
 * PATH or in SERF: `go install github.com/hashicorp/serf/cmd/serf@v0.10.2`. Needs Linux.
 * `node bench/crowd.ts [--nodes 100] [--idle-seconds 15]`
 */
const pausedMs = 15_000
const deadlineMs = 150_000

const { values } = parseArgs({
  options: { nodes: { type: 'string', default: '100' }, 'idle-seconds': { type: 'string', default: '15' } },
})
const nodes = Number(values.nodes)
const idleMs = 1_000 * Number(values['idle-seconds'])

const flags = await measure(await flagsCrowd(nodes))
const serfProgram = findSerf()
const serf = serfProgram === undefined ? null : await measure(await serfCrowd(serfProgram, nodes))
publish('crowd', { nodes, cores: availableParallelism(), flags, serf })
process.exit(flags.formedSeconds === null || flags.recoveredSeconds === null ? 1 : 0)

async function measure(crowd: Crowd) {
  try {
    const startedMs = performance.now()
    const pids = crowd.start()
    const startedSeconds = await secondsUntil(crowd.haveStarted, startedMs)
    const formedSeconds = await secondsUntil(crowd.seeEachOther, startedMs)
    console.error(`${crowd.name}: started after ${startedSeconds} s, formed after ${formedSeconds} s`)
    // The first messages and compilations end.
    await delay(idleMs)
    const idlePercent = await shareOfMachine(pids)
    const falseDeaths = crowd.deaths()
    const half = pids.slice(pids.length / 2)
    for (const pid of half) process.kill(pid, 'SIGSTOP')
    await delay(pausedMs)
    for (const pid of half) process.kill(pid, 'SIGCONT')
    const recoveredSeconds = await secondsUntil(crowd.seeEachOther, performance.now(), 3_000)
    const result = { startedSeconds, formedSeconds, falseDeaths, recoveredSeconds, idlePercent }
    console.error(`${crowd.name}: ${JSON.stringify(result)}`)
    return result
  } finally {
    crowd.stop()
  }
}

/** Returns the seconds until the condition holds and continues to hold for `steadyMs`, or null at the deadline. */
async function secondsUntil(isReached: () => boolean, startedMs: number, steadyMs = 0): Promise<number | null> {
  let reachedMs: number | null = null
  while (performance.now() - startedMs < deadlineMs) {
    reachedMs = isReached() ? (reachedMs ?? performance.now()) : null
    if (reachedMs !== null && performance.now() - reachedMs >= steadyMs) return tenth((reachedMs - startedMs) / 1_000)
    await delay(100)
  }
  return null
}

async function shareOfMachine(pids: readonly number[]): Promise<number> {
  const usedMs = () => pids.reduce((sum, pid) => sum + statsOf(pid).cpuMs, 0)
  const [beforeMs, startedMs] = [usedMs(), performance.now()]
  await delay(idleMs)
  return tenth((100 * (usedMs() - beforeMs)) / (performance.now() - startedMs) / availableParallelism())
}
