import { settingsIn } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, Targeting } from '../../evaluation/model/model.ts'
import { weightsOf } from '../../evaluation/model/served.ts'
import { percentageOf } from '../releases/plan.ts'
import { hasStepsLeft } from '../releases/states.ts'
import { rolloutOf } from './keep-hashes.ts'

/** Returns the default rule that leaves out every user whom no rule or target selects. */
export function serveOthersOff(flag: FlagDefinition, environment: string): { readonly variation: string } | undefined {
  const { offVariation } = settingsIn(flag, environment).targeting
  const variation = offVariation ?? (Object.hasOwn(flag.variations, 'off') ? 'off' : undefined)
  return variation === undefined ? undefined : { variation }
}

/** True if these rules and the default rule give every user this variation, now and later. */
export function servesOnly(variation: string, { rules = [], fallthrough }: Targeting, nowMs: number): boolean {
  return [...rules.map(({ serve }) => serve), fallthrough].every((serve) => {
    const rollout = rolloutOf(serve)
    if (rollout && (rollout.coverage !== undefined || hasStepsLeft(rollout, nowMs))) return false
    return percentageOf(weightsOf(serve, nowMs), variation) === 100
  })
}
