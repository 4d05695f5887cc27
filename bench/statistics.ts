import { parseArgs } from 'node:util'
import { experimentTightestAt } from '../src/features/experiments/model/statistics/confidence-sequence.ts'
import { isEnough, stratifiedRateDifference } from '../src/features/experiments/model/statistics/difference.ts'
import { keep, percentile } from './support/report.ts'
import { lostBy } from './support/simulated-bandit.ts'
import { type Look, type Rates, type Rollout, runRollout } from './support/simulated-rollouts.ts'

/**
 * Measures experiments, guards and bandits on simulated subjects with the code of a node: evaluation, samples,
 * registers, reports. `--runs` is the number of runs without an effect. A tenth as many have an effect. The seeds are
 * fixed, so all machines get the same figures.
 */
const { values } = parseArgs({ options: { runs: { type: 'string', default: '2000' } } })
const runs = Number(values.runs)
const fewRuns = Math.max(10, Math.ceil(runs / 10))

const fixed = (on: number, subjects: number) => ({ weights: [on], subjects })
const growing = (subjects: number) => ({ weights: [100, 1_000, 5_000, 5_000], subjects, areReturning: true })
const guard = (event: string, more: object = {}) => ({
  event,
  against: 'off',
  ...Object.fromEntries([['then', 'off']]),
  ...more,
})

function percent(count: number, of: number): number {
  return Math.round((count / of) * 1_000) / 10
}

/**
 * Measures false alarms of rollouts that are exactly as bad as their guards tolerate. Each run has all six guards, each
 * with its own event.
 */
function falseAlarms() {
  const guards = [
    guard('error'),
    guard('slow', { worseBy: { relative: 0.2 } }),
    guard('timeout', { worseBy: { absolute: 0.01 } }),
    guard('login', { better: 'up', worseBy: { absolute: 0 } }),
    guard('signup', { better: 'up', worseBy: { relative: 0.2 } }),
    guard('purchase', { better: 'up', worseBy: { absolute: 0.01 } }),
  ]
  const rates: Readonly<Record<string, Rates>> = {
    error: { on: 0.05, off: 0.05 },
    slow: { on: 0.12, off: 0.1 },
    timeout: { on: 0.06, off: 0.05 },
    login: { on: 0.02, off: 0.02 },
    signup: { on: 0.08, off: 0.1 },
    purchase: { on: 0.09, off: 0.1 },
  }
  const rollouts = {
    '50 %': fixed(5_000, 3_000),
    '10 %': fixed(1_000, 3_000),
    '90 %': fixed(9_000, 3_000),
    '1, 10, 50, 50 %': growing(1_000),
  }
  return Object.entries(rollouts).map(([weight, rollout]) => {
    const stopped = new Map(Object.keys(rates).map((event) => [event, 0]))
    for (let seed = 1; seed <= runs; seed++) {
      const fired = new Set<string>()
      runRollout(seed, { ...rollout, rates, guards, lookEvery: 200 }, ({ guards }) => {
        for (const { event, fires } of guards()) if (fires) fired.add(event)
        return false
      })
      for (const event of fired) stopped.set(event, (stopped.get(event) ?? 0) + 1)
    }
    return { weight, ...Object.fromEntries([...stopped].map(([event, count]) => [event, percent(count, runs)])) }
  })
}

/** Counts the rollouts with an increased error rate that a guard stops, and the subjects until then. */
function harm() {
  const rows: readonly (readonly [name: string, rollout: Pick<Rollout, 'weights' | 'subjects'>, rates: Rates])[] = [
    ['50 %', fixed(5_000, 60_000), { off: 0.01, on: 0.02 }],
    ['10 %', fixed(1_000, 100_000), { off: 0.01, on: 0.02 }],
    ['50 %', fixed(5_000, 100_000), { off: 0.05, on: 0.06 }],
    ['50 %', fixed(5_000, 20_000), { off: 0.05, on: 0.1 }],
    ['10 %', fixed(1_000, 30_000), { off: 0.05, on: 0.1 }],
    ['1 %', fixed(100, 100_000), { off: 0.05, on: 0.1 }],
    ['1, 10, 50, 50 %', growing(3_000), { off: 0.05, on: 0.2 }],
  ]
  const harmRuns = Math.ceil(fewRuns / 4)
  return rows.map(([weight, rollout, error]) => {
    const lookEvery = Math.ceil(rollout.subjects / 200)
    const stops = Array.from({ length: harmRuns }, (_, seed) =>
      runRollout(seed, { ...rollout, rates: { error }, guards: [guard('error')], lookEvery }, isStopped),
    ).map((visits) => visits ?? Number.POSITIVE_INFINITY)
    const found = stops.filter(Number.isFinite).length
    return {
      weight,
      'from %': error.off * 100,
      'to %': error.on * 100,
      'stopped %': percent(found, harmRuns),
      median: percentile(stops, 50),
    }
  })
}

/** Measures false alarms for products of several sizes. Small ones have frequent errors, and a look after each user. */
function sizes() {
  const rows = [
    [50, 0.5, 1],
    [300, 0.2, 5],
    [20_000, 0.02, 1_000],
  ] as const
  return rows.map(([users, rate, lookEvery]) => {
    const rollout = {
      ...fixed(5_000, users),
      rates: { error: { on: rate, off: rate } },
      guards: [guard('error')],
      lookEvery,
    }
    const stops = Array.from({ length: runs }, (_, seed) => runRollout(seed, rollout, isStopped))
    return { users: String(users), 'stopped %': percent(stops.filter((visits) => visits !== undefined).length, runs) }
  })
}

/** Counts the users with the feature until the stop at 50 %, if each of them fails and no other user does. */
function outage() {
  const rollout = { ...fixed(5_000, 300), rates: { error: { on: 1, off: 0 } }, guards: [guard('error')], lookEvery: 1 }
  const harmed = Array.from({ length: fewRuns }, (_, seed) => {
    let users = 0
    runRollout(seed, rollout, (look) => {
      users = look.guards()[0]?.served.n ?? 0
      return isStopped(look)
    })
    return users
  })
  return [{ median: percentile(harmed, 50), most: Math.max(...harmed) }]
}

function isStopped({ guards }: Look): boolean {
  return guards().some(({ fires }) => fires)
}

const experiment = {
  control: 'off',
  events: [
    { name: 'same', kind: 'conversion', better: 'up' },
    { name: 'more', kind: 'conversion', better: 'up' },
    { name: 'count', kind: 'count', better: 'up', cap: 10 },
  ],
}

/**
 * Counts the intervals that miss the true difference: at any look with fixed weights, and after the last subject with
 * growing weights, when all subjects have decided.
 */
function intervals() {
  const rates = { same: { on: 0.1, off: 0.1 }, more: { on: 0.15, off: 0.1 }, count: { on: 0.1, off: 0.1 } }
  const rollouts = { '50 %': fixed(5_000, 2_500), '1, 10, 50, 50 %': growing(1_000) }
  return Object.entries(rollouts).map(([weight, rollout]) => {
    const last = rollout.weights.length * rollout.subjects
    const missed = new Map(Object.keys(rates).map((event) => [event, 0]))
    for (let seed = 1; seed <= runs; seed++) {
      const wrong = new Set<string>()
      runRollout(seed, { ...rollout, rates, experiment, lookEvery: last / 5 }, ({ visits, report }) => {
        for (const { name, variations } of report().events) {
          const { on, off } = rates[name as keyof typeof rates]
          const difference = variations.find(({ variation }) => variation === 'on')?.difference
          const isDecided = rollout.weights.length === 1 || visits === last || on === off
          if (difference && isDecided && (difference.low > on - off || difference.high < on - off)) wrong.add(name)
        }
        return false
      })
      for (const event of wrong) missed.set(event, (missed.get(event) ?? 0) + 1)
    }
    return { weight, ...Object.fromEntries([...missed].map(([event, count]) => [event, percent(count, runs)])) }
  })
}

/**
 * Counts the experiments with 20,000 subjects and equal weights that prove a difference. `all subjects` is GrowthBook's
 * sequential test, which needs all of them.
 */
function power() {
  const rows: readonly (readonly [rate: number, lift: number])[] = [
    [0.2, 0.25],
    [0.2, 0.1],
    [0.05, 0.25],
    [0.05, 0.5],
  ]
  const powerRuns = Math.ceil(fewRuns / 2)
  return rows.map(([off, lift]) => {
    const [found, foundByAll] = [new Set<number>(), new Set<number>()]
    const events = [{ name: 'purchase', kind: 'conversion', better: 'up' }]
    const rollout = { ...fixed(5_000, 20_000), rates: { purchase: { off, on: off * (1 + lift) } } }
    for (let seed = 1; seed <= powerRuns; seed++)
      runRollout(seed, { ...rollout, experiment: { control: 'off', events }, lookEvery: 2_000 }, ({ all, report }) => {
        const difference = report().events[0]?.variations[0]?.difference
        if (difference && difference.low > 0) found.add(seed)
        const level = { alpha: 0.05, tightestAt: experimentTightestAt }
        if (isEnough(all) && stratifiedRateDifference([all], level).low > 0) foundByAll.add(seed)
        return false
      })
    return {
      rate: off,
      lift,
      'proven %': percent(found.size, powerRuns),
      'all subjects %': percent(foundByAll.size, powerRuns),
    }
  })
}

/** Counts the experiments with 100,000 subjects that detect the loss of some subjects of one variation. */
function losses() {
  const rows: readonly (readonly [on: number, lost: number])[] = [
    [5_000, 0.05],
    [5_000, 0.1],
    [5_000, 0.2],
    [1_000, 0.2],
  ]
  const lossRuns = Math.ceil(fewRuns / 10)
  return rows.map(([on, lost]) => {
    const rollout = { ...fixed(on, 100_000), rates: {}, experiment, lookEvery: 5_000, lost }
    const found = Array.from({ length: lossRuns }, (_, seed) =>
      runRollout(seed, rollout, ({ report }) => report().sampleRatio.mismatch),
    ).filter((visits) => visits !== undefined)
    return { weight: on / 10_000, lost, 'noticed %': percent(found.length, lossRuns) }
  })
}

/** Counts the purchases that a bandit loses, compared with serving only the best variation. */
function bandits() {
  const rows: readonly (readonly [users: number, rates: readonly number[]])[] = [
    [100_000, [0.05, 0.055, 0.07]],
    [100_000, [0.05, 0.055, 0.06]],
    [100_000, [0.1, 0.11]],
  ]
  const banditRuns = Math.ceil(fewRuns / 20)
  return rows.map(([users, rates]) => {
    const run = { rates, users, floor: 0.05, sliceUsers: users / 100 }
    const lost = Array.from({ length: banditRuns }, (_, seed) => lostBy({ ...run, seed }))
    const average = rates.reduce((sum, rate) => sum + rate, 0) / rates.length
    const mean = Math.round(lost.reduce((sum, one) => sum + one, 0) / banditRuns)
    return {
      rates: rates.join(', '),
      users,
      lost: mean,
      'fixed split': Math.round(users * (Math.max(...rates) - average)),
    }
  })
}

const measures = { outage, sizes, falseAlarms, harm, intervals, power, losses, bandits }
const result = Object.fromEntries(
  Object.entries(measures).map(([name, measure]) => {
    console.log(`\n${name}`)
    const rows = measure()
    console.table(rows)
    return [name, rows]
  }),
)
keep('statistics', { runs, ...result })

/** Returns true if the error rate is within the accepted one plus three standard errors. */
function isKept(row: object, accepted: number): boolean {
  const most = accepted + 3 * Math.sqrt((accepted * (1 - accepted)) / runs)
  return Object.values(row).every((value) => typeof value !== 'number' || value / 100 <= most)
}

// More errors than the method promises are wrong answers.
const isCorrect =
  (result.outage ?? []).every((row) => 'most' in row && row.most < 30) &&
  [...(result.falseAlarms ?? []), ...(result.sizes ?? [])].every((row) => isKept(row, 0.01)) &&
  (result.intervals ?? []).every((row) => isKept(row, 0.05))
process.exit(isCorrect ? 0 : 1)
