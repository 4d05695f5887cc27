import { getEffectiveSettings } from '../../src/evaluation/model/effective-settings.ts'
import { listPendingSteps } from '../../src/evaluation/model/pending-steps.ts'
import { collectFlagReferences } from '../../src/evaluation/model/references.ts'
import { findDefaultRollout } from '../../src/evaluation/model/served.ts'
import type { Outcome } from '../support/generators/driver.ts'
import type { Effect, Request } from '../support/generators/steps.ts'
import { releasesOf } from '../support/in-memory/features.ts'
import { placeOf, type Served, type State } from './state.ts'
import type { Transition } from './transition.ts'
import type { World } from './world.ts'

const users = Array.from({ length: 300 }, (_, i) => ({ targetingKey: `visitor-${i}` }))
/** Users of both groups with which a guard must act. */
const groupMin = 40

/** Returns the users with the feature, if a guard for `error` must act when each of them fails. */
function exposedIn({ bed: { catalog } }: World, { flag, namespace, environment, key }: Served) {
  const [guard, ...others] = findDefaultRollout(flag, environment)?.guards ?? []
  const isUsual = guard?.event === 'error' && !guard.better && !guard.worseBy && others.length === 0
  if (!isUsual || catalog.ruleset.environment(namespace, environment) !== environment) return undefined
  // The rollout of a rule also has the reason SPLIT, and the guard does not judge its users.
  if (getEffectiveSettings(flag, environment).targeting.rules?.some(({ serve }) => 'rollout' in serve)) return undefined
  const compiled = catalog.ruleset.find(namespace, environment, key)
  const { feature = [], control = [] } = Object.groupBy(users, (user) => {
    const { reason, variation } = compiled?.evaluate(user, Date.now()) ?? {}
    return reason !== 'SPLIT' ? 'none' : variation === guard.against ? 'control' : 'feature'
  })
  return Math.min(feature.length, control.length) >= groupMin ? feature : undefined
}

/** The guard of a prerequisite sees the same errors among other users, so a step cannot know whether it acts too. */
function needsGuarded(served: Served, state: State): boolean {
  const { flags } = collectFlagReferences(getEffectiveSettings(served.flag, served.environment).targeting)
  return flags.keys().some((key) => {
    const needed = state.served.get(placeOf({ ...served, key }))
    return needed && (findDefaultRollout(needed.flag, needed.environment)?.guards || needsGuarded(needed, state))
  })
}

/** Selects a guarded rollout, and returns a step in which its users report errors. Returns undefined without one. */
export function firedGuard(world: World, pick: Transition['pick']) {
  const state = world.observe()
  const served = pick([...state.served.values()].filter((one) => exposedIn(world, one) && !needsGuarded(one, state)))
  if (!served) return undefined
  const { flag, namespace, environment, key } = served
  const rollout = findDefaultRollout(flag, environment)
  const turnsOff = rollout?.guards?.[0]?.then === 'off'
  if (!turnsOff && listPendingSteps(rollout, Date.now() + 1_000).length === 0) return undefined
  const scope = { namespace, environment }
  const result = { isOn: !turnsOff }
  const effect: Effect = { ...scope, flags: [key], turnsOff, holds: turnsOff, holdsPercentages: !turnsOff, result }
  const step: Request = { caller: 'owner', method: 'POST', path: `(errors with ${placeOf(served)})`, effect }
  const events = (exposedIn(world, served) ?? []).map((context) => ({ event: 'error', context }))

  async function run(): Promise<Outcome> {
    for (const context of users) await world.send('POST /evaluate', { query: scope, body: { flagKey: key, context } })
    const outcome = await world.send('POST /track', { query: scope, body: { events } })
    await releasesOf(world.bed.catalog).checkRollouts()
    return { ...outcome, isDone: outcome.status === 202 }
  }

  return { step, run }
}
