import { defaultEnvironment, getEffectiveSettings } from '../../../src/evaluation/model/effective-settings.ts'
import type { EnvironmentSettings } from '../../../src/evaluation/model/model.ts'
import { toOverrideKey } from '../../../src/evaluation/model/override-keys.ts'
import { collectFlagReferences } from '../../../src/evaluation/model/references.ts'
import type { Effect } from '../../support/generators/steps.ts'
import { type Difference, isOff, placeOf, type Served, type State, writtenBetween } from '../state.ts'
import type { Transition } from '../transition.ts'

/** Checks that a step has changed only what it promises, and nothing if it has failed. */
export function* checkEffect({ step: { effect }, outcome, before, after, differences }: Transition): Iterable<string> {
  if (outcome.status >= 500 || /^\s+at .*:\d+:\d+/m.test(outcome.err)) yield `crashed: ${outcome.out}${outcome.err}`
  // The removal of a user does what it can, and fails if a person must do the rest.
  if (!outcome.isDone && !outcome.err.includes('is not completely removed')) {
    const written = writtenBetween(before, after)
    if (written.length + differences.length > 0) yield `failed, but has written: ${written} ${differences.map(placeOf)}`
    return
  }
  const unexpected = differences.filter((one) => !effect || !isPromised(one, effect, [before, after]))
  if (unexpected.length > 0)
    yield `changed more than it promises: ${unexpected.map((one) => `${placeOf(one)} for ${one.users}`)}`
  const deleted = [...before.served.keys()].filter((place) => !after.served.has(place))
  if (effect?.keepsFlags && deleted.length > 0) yield `deleted flags: ${deleted}`
  const stillOn = effect?.turnsOff ? targetsOf(effect, after).filter((served) => !isOff(served)) : []
  if (stillOn.length > 0) yield `left flags on: ${stillOn.map(placeOf)}`
}

/** Returns the flags that an effect names, in its environment. */
export function targetsOf({ namespace, environment, flags = [] }: Effect, { served }: State): readonly Served[] {
  if (namespace === undefined || environment === undefined) return []
  return flags.flatMap((key) => served.get(placeOf({ namespace, environment, key })) ?? [])
}

function isPromised(difference: Difference, effect: Effect, states: readonly State[]): boolean {
  const { namespace, environment, key, users } = difference
  if ((effect.namespace ?? namespace) !== namespace) return false
  if ((effect.createsFlags || key === effect.creates) && !difference.before) return true
  if (effect.users && users.some((user) => !effect.users?.includes(user))) return false
  const named = effect.environment ?? environment
  if (named !== environment && named !== defaultEnvironment) return false
  if (!effect.flags && !effect.segments) return true
  return states.some((state) => dependsOn(state.served.get(placeOf(difference)), effect, state))
}

/** Returns whether the effect changes a flag in this environment, or a flag or segment to which it refers. */
function dependsOn(served: Served | undefined, effect: Effect, state: State): boolean {
  if (!served) return false
  const { flag, environment } = served
  if (effect.flags?.includes(flag.key) && isReached(served, effect)) return true
  const { flags, segments } = collectFlagReferences(getEffectiveSettings(flag, environment).targeting)
  return (
    (effect.segments ?? []).some((key) => segments.has(key) || segments.has(toOverrideKey(key, environment))) ||
    [...flags.keys()].some((key) => dependsOn(state.served.get(placeOf({ ...served, key })), effect, state))
  )
}

/** A change of `default` reaches another environment only through a setting that it inherits. */
function isReached({ flag, environment }: Served, { environment: named, settings }: Effect): boolean {
  if (named !== defaultEnvironment || environment === named || !settings) return true
  const own = flag.environments?.[environment] ?? {}
  return settings.some((name) => own[name as keyof EnvironmentSettings] === undefined)
}
