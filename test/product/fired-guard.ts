import { pino } from 'pino'
import { guardActor } from '../../src/catalog/audit-log/log-entry.ts'
import { settingsIn } from '../../src/evaluation/model/effective-settings.ts'
import { carryOut } from '../../src/features/experiments/guards.ts'
import type { GuardReport } from '../../src/features/experiments/model/guard-report.ts'
import { stopFor } from '../../src/features/experiments/model/guard-stop.ts'
import type { Outcome } from '../support/generators/driver.ts'
import type { Effect, Request } from '../support/generators/steps.ts'
import { isOff, placeOf, type Served } from './state.ts'
import type { Transition } from './transition.ts'
import type { World } from './world.ts'

/** The evidence of a guard that fires. Real events would take seconds for each step. */
const evidence = {
  event: 'error',
  against: 'off',
  variation: 'on',
  served: { n: 500, x: 100 },
  control: { n: 500, x: 5 },
  affected: 105,
  evidence: 1_000,
  needed: 100,
  enough: true,
  fires: true,
}

/** Selects a running rollout, and returns a step in which a guard stops it. Returns undefined if there is none. */
export function firedGuard(world: World, pick: Transition['pick']) {
  const { catalog } = world.bed
  const isRunning = (served: Served) =>
    !isOff(served) &&
    'rollout' in (settingsIn(served.flag, served.environment).targeting.fallthrough ?? {}) &&
    catalog.currentKey(served.namespace, served.key) === served.key &&
    catalog.ruleset.environment(served.namespace, served.environment) === served.environment
  const served = pick([...world.observe().served.values()].filter(isRunning))
  if (!served) return undefined
  const { flag, namespace, environment, key } = served
  const changeFor = (then: GuardReport['then']) => stopFor(flag, environment, { ...evidence, then }, Date.now())
  const change = changeFor('pause') ?? changeFor('off')
  if (!change) return undefined
  const turnsOff = change.stop?.action === 'off'
  const effect: Effect = {
    namespace,
    environment,
    flags: [key],
    turnsOff,
    holds: turnsOff,
    holdsPercentages: !turnsOff,
  }
  const step: Request = { caller: 'owner', method: 'POST', path: `(a guard of ${placeOf(served)})`, effect }

  async function run(): Promise<Outcome> {
    const errors: string[] = []
    const logger = pino({ level: 'error' }, { write: (line: string) => errors.push(line) })
    if (change)
      await carryOut(change, guardActor, {
        catalog,
        logger,
        nodeName: 'test',
        outOfReach: () => 0,
        agreesWithPeers: () => true,
      })
    // No freeze or protection may reject a guard, so a failure counts as a crash.
    return { status: errors.length > 0 ? 500 : 200, isDone: errors.length === 0, out: errors.join(), err: '' }
  }
  return { step, run }
}
