import { setTimeout as delay } from 'node:timers/promises'
import { makeFlags } from '../../../bench/support/flags.ts'
import { spread } from '../../../bench/support/report.ts'
import { until } from '../../../test/support/cluster/until.ts'
import { type FaultName, faults } from './faults.ts'
import { Service } from './service.ts'
import { type Exchange, send, Traffic } from './traffic.ts'

const warmUpMs = 2_000
/** Time that the cluster has to adapt to a fault. */
const settlingMs = 10_000
const settledMs = 6_000

export interface Scenario {
  readonly proxy: string
  readonly fault: FaultName
  /** The size of an import that starts together with the fault, or 0. */
  readonly importedFlags: number
}

export interface Damage {
  readonly evaluations: number
  readonly failedEvaluations: number
  readonly staleEvaluations: number
  readonly staleOnceSettled: number
  readonly writes: number
  readonly failedWrites: number
  readonly lostWrites: number
  readonly lostWithoutWarning: number
  readonly settledWriteMs: number
  readonly slowestWriteMs: number
  /** The distinct error responses, including that of the import. */
  readonly errors: readonly string[]
}

export async function runScenario({ proxy, fault, importedFlags }: Scenario): Promise<Damage> {
  await using service = new Service()
  await service.start(proxy)
  const traffic = new Traffic(service.url)
  await traffic.start()
  await delay(warmUpMs)
  let settledFromMs = 0
  const imports: Promise<Exchange>[] = []
  await faults[fault](service, () => {
    settledFromMs = performance.now() + settlingMs
    if (importedFlags > 0) imports.push(send(service.url, 'POST', '/import', { flags: makeFlags(importedFlags) }))
    return delay(settlingMs + settledMs)
  }).finally(() => traffic.stop())
  const imported = await Promise.all(imports)
  service.network.heal()
  const users = await usersOnceConverged(service)

  const { evaluations, writes } = traffic
  const hasFailed = ({ status }: Exchange) => status !== 200
  const isSettled = ({ startedMs }: Exchange) => startedMs >= settledFromMs
  const timesOf = (exchanges: readonly Exchange[]) => spread(exchanges.map(({ tookMs }) => Math.round(tookMs)))
  const stale = evaluations.filter(({ isStale }) => isStale)
  const lost = writes.filter((write) => !hasFailed(write) && !users.has(write.user))
  const failures = [...evaluations, ...writes, ...imported].filter(hasFailed)
  return {
    evaluations: evaluations.length,
    failedEvaluations: evaluations.filter(hasFailed).length,
    staleEvaluations: stale.length,
    staleOnceSettled: stale.filter(isSettled).length,
    writes: writes.length,
    failedWrites: [...writes, ...imported].filter(hasFailed).length,
    lostWrites: lost.length,
    lostWithoutWarning: lost.filter(({ isWarned }) => !isWarned).length,
    settledWriteMs: timesOf(writes.filter(isSettled)).p50,
    slowestWriteMs: timesOf(writes).max,
    errors: [...new Set(failures.map(({ status, body }) => `${status} ${body.detail ?? ''}`))],
  }
}

function usersOnceConverged(service: Service): Promise<ReadonlySet<string>> {
  return until('all nodes agree', async () => {
    const views = await Promise.all(service.nodes.map(({ url }) => send(url, 'GET', '/mesh')))
    const roots = views.map(({ body }) => (body.ruleset as { readonly root: string } | undefined)?.root)
    const segments = await Promise.all(service.nodes.map(({ url }) => send(url, 'GET', '/segments/beta')))
    const agree = new Set(roots).size === 1 && segments.every(({ status }) => status === 200)
    return agree ? new Set(segments[0]?.body.included as string[]) : null
  })
}
