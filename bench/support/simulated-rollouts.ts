import { murmur32 } from '../../src/base/hashing/hash.ts'
import { type Random, randomFraction, seededRandom } from '../../src/base/random.ts'
import { type Assignment, findAssignment } from '../../src/evaluation/compile/serve/split.ts'
import type { ExperimentReport } from '../../src/features/experiments/model/experiment-report.ts'
import type { GuardReport } from '../../src/features/experiments/model/guard-report.ts'
import type { Arms, Outcomes } from '../../src/features/experiments/model/statistics/difference.ts'
import { meshOf, startMs } from '../../test/support/outcome-mesh.ts'

/** The fraction of subjects with an event, by variation. */
export interface Rates {
  readonly on: number
  readonly off: number
}

/** A rollout of `on` against `off`, whose subjects arrive one by one. */
export interface Rollout {
  /** The weight of `on` in basis points, for each step of the schedule. */
  readonly weights: readonly number[]
  /** The number of subjects at each step. */
  readonly subjects: number
  /**
   * True if the same subjects return at each step. Each subject then decides about an event at only one step, so
   * `rates` hold after the last one. By default, all subjects are new.
   */
  readonly areReturning?: boolean
  readonly rates: Readonly<Record<string, Rates>>
  readonly guards?: readonly object[]
  readonly experiment?: object
  /** The number of subjects between looks at the results. */
  readonly lookEvery: number
  /** The number of nodes. One node serves a subject, and another one receives its events. */
  readonly nodes?: number
  /** The fraction of subjects with `on` whose evaluations are lost. */
  readonly lost?: number
}

export interface Look {
  /** The number of visits so far. */
  readonly visits: number
  /** The outcomes of all subjects for the first event, counted outside the nodes. */
  readonly all: Arms<Outcomes>
  readonly guards: () => readonly GuardReport[]
  /** Returns the guard reports of each node. */
  readonly everywhere: () => readonly (readonly GuardReport[])[]
  readonly report: () => ExperimentReport
}

const stepMs = 3_600_000
const key = 'simulated'
/** The longest time between a node's reports of its counters to its peers. */
const exchangeEveryMs = 60_000
const eventAfterMs = 10

/** Replaces SHA-256, which would take most of the time. */
const digest = (text: string) => [1, 2].map((part) => murmur32(text, part).toString(16).padStart(8, '0')).join('')

/**
 * Simulates a rollout with the code of real nodes until `look` returns true. Returns the number of visits until then.
 */
export function runRollout(seed: number, rollout: Rollout, look: (look: Look) => boolean): number | undefined {
  const { weights, subjects, areReturning = false, rates, lookEvery, nodes = 1, lost = 0 } = rollout
  const random = seededRandom(seed)
  const mesh = meshOf(nodes, flagOf(rollout), digest)
  const flag = mesh.ruleset.flag('default', key)
  if (!flag) throw new Error('the flag is missing')
  const all = { control: { n: 0, x: 0 }, variation: { n: 0, x: 0 } }
  let [visits, exchangedMs] = [0, startMs]
  for (const step of weights.keys()) {
    const order = Array.from({ length: subjects }, (_, index) => index)
    if (areReturning) shuffle(order, random)
    for (const index of order) {
      const subject = areReturning ? index : visits
      const context = { targetingKey: `${seed}-${subject}` }
      const nowMs = startMs + step * stepMs + Math.floor((stepMs * (visits % subjects)) / subjects)
      const [served, other] = [mesh.all[visits % nodes], mesh.all[(visits + 1) % nodes]]
      const assignment = findAssignment(mesh.compiled.evaluate(context, nowMs), context, nowMs) as Assignment
      const variation = assignment.variation as keyof Rates
      if (lost === 0 || variation === 'off' || randomFraction(random) >= lost)
        served?.tracker.served(mesh.compiled, assignment, nowMs)
      const arm = all[variation === 'on' ? 'variation' : 'control']
      arm.n++
      for (const [place, [event, rate]] of Object.entries(rates).entries()) {
        const decides = !areReturning || (index + place) % weights.length === step
        if (!decides || randomFraction(random) >= rate[variation]) continue
        if (place === 0) arm.x++
        other?.track({ event, context }, nowMs + eventAfterMs)
      }
      visits++
      const isLook = visits % lookEvery === 0
      if (nodes > 1 && (isLook || nowMs - exchangedMs >= exchangeEveryMs)) {
        // The first exchange announces new subjects. The second one contains their events.
        for (const _ of [1, 2]) mesh.exchange(nowMs)
        exchangedMs = nowMs
      }
      if (!isLook) continue
      const everywhere = () => mesh.all.map(({ tracker }) => tracker.guards(flag, 'default', startMs))
      const guards = () => mesh.all[0]?.tracker.guards(flag, 'default', startMs) ?? []
      const report = () => mesh.all[0]?.tracker.experiment(flag, 'default', nowMs + 1_000) as ExperimentReport
      if (look({ visits, all, guards, everywhere, report })) return visits
    }
  }
  return undefined
}

function flagOf({ weights, guards, experiment }: Rollout): object {
  const [first = 0, ...later] = weights
  const schedule = later.map((on, index) => ({
    at: new Date(startMs + (index + 1) * stepMs).toISOString(),
    weights: weigh(on),
  }))
  const rollout = { weights: weigh(first), guards, ...(schedule.length > 0 && { schedule }) }
  return { key, enabled: true, fallthrough: { rollout }, experiment }
}

function weigh(on: number): object[] {
  return [
    { variation: 'on', weight: on },
    { variation: 'off', weight: 10_000 - on },
  ]
}

function shuffle(items: number[], random: Random): void {
  for (let last = items.length - 1; last > 0; last--) {
    const other = Math.floor(randomFraction(random) * (last + 1))
    const held = items[last] as number
    items[last] = items[other] as number
    items[other] = held
  }
}
