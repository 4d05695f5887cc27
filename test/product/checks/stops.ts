import { defaultEnvironment } from '../../../src/evaluation/model/effective-settings.ts'
import type { Effect } from '../../support/generators/steps.ts'
import { isOff, type Place, placeOf } from '../state.ts'
import type { Transition } from '../transition.ts'
import { targetsOf } from './effect.ts'

/** Checks that a flag stays off after an emergency, until a step asks to turn it on. Updates `world.held`. */
export function* checkStops({
  world: { held, heldPercentages },
  step: { effect },
  outcome,
  after,
}: Transition): Iterable<string> {
  if (effect && outcome.isDone) {
    for (const [name, place] of held) if (effect.turnsOn && covers(effect, place)) held.delete(name)
    if (effect.holdsPercentages) for (const served of targetsOf(effect, after)) heldPercentages.add(placeOf(served))
    if (effect.holds) for (const served of targetsOf(effect, after)) held.set(placeOf(served), served)
  }
  for (const name of held.keys()) {
    const served = after.served.get(name)
    if (!served || isOff(served)) continue
    held.delete(name)
    yield `a stop does not hold: ${name} ${JSON.stringify(served.flag)}`
  }
}

function covers({ namespace, environment = defaultEnvironment, flags }: Effect, place: Place): boolean {
  const isThere = environment === defaultEnvironment || environment === place.environment
  return isThere && (namespace ?? place.namespace) === place.namespace && (flags?.includes(place.key) ?? true)
}
