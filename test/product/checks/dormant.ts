import { isDeepStrictEqual } from 'node:util'
import { completeSettings } from '../../../src/authoring/edits/copy-settings.ts'
import { hasSameMembers } from '../../../src/catalog/overrides/has-same-members.ts'
import { declaredEnvironments } from '../../../src/catalog/writes/declared-environments.ts'
import { findRenameTarget } from '../../../src/evaluation/model/former-key.ts'
import type { FlagDefinition } from '../../../src/evaluation/model/model.ts'
import { isRequest } from '../../support/generators/steps.ts'
import type { Transition } from '../transition.ts'

/** Checks that other environments keep even the settings that only take effect after a switch or a schedule. */
export function* checkDormantSettings({ world, step, before, after }: Transition): Iterable<string> {
  const { effect } = step
  // Alerts are exempt from the environment rule, so one for `default` reaches all that inherit from it.
  const isAlert = isRequest(step) && step.path.startsWith('/alerts/')
  const declared = isAlert ? [] : declaredEnvironments(world.bed.catalog.ruleset)
  const definitions = effect?.result?.definitions as readonly FlagDefinition[] | undefined
  const named = effect?.environment
    ? [effect.environment]
    : definitions?.flatMap(({ environments = {} }) => ['default', ...Object.keys(environments)])
  if (!named) return
  for (const [place, { flag, environment, segments }] of before.served) {
    const next = after.served.get(place)?.flag
    const mayInherit = named.includes('default') && !declared.includes(environment)
    if (!next || findRenameTarget(flag) || named.includes(environment) || mayInherit) continue
    const [earlier, later] = [flag, next].map((one) => completeSettings(one, environment))
    if (!isDeepStrictEqual(earlier, later))
      yield `changed dormant settings: ${place} ${JSON.stringify([earlier, later])}`
    const nextSegments = after.served.get(place)?.segments ?? []
    if (
      !named.includes('default') &&
      !segments.every((one, index) => one === nextSegments[index] || hasSameMembers(one, nextSegments[index]))
    )
      yield `changed the segments of another environment: ${place}`
  }
}
