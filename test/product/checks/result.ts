import { sumPercentage } from '../../../src/authoring/releases/plan.ts'
import { defaultEnvironment, getEffectiveSettings } from '../../../src/evaluation/model/effective-settings.ts'
import type { EnvironmentSettings, Flag, FlagDefinition } from '../../../src/evaluation/model/model.ts'
import { resolveDefaultResult, resolveWeights } from '../../../src/evaluation/model/served.ts'
import type { Effect } from '../../support/generators/steps.ts'
import type { Transition } from '../transition.ts'

/** Checks that a successful step has done what it asked for. */
export function* checkResult({ world, step: { effect }, outcome }: Transition): Iterable<string> {
  if (!outcome.isDone || !effect?.result) return
  const { ruleset, currentKey } = world.bed.catalog
  const { namespace = '', environment = defaultEnvironment, flags: [key = ''] = [], result } = effect
  const find = (name: string) => ruleset.flag(namespace, currentKey(namespace, name))
  const flag = find(key)
  const actual: Readonly<Record<string, unknown>> = {
    exists: ruleset.flag(namespace, key) !== undefined,
    environmentExists: ruleset.environment(namespace, environment) === environment,
    ...(flag && resultIn(flag, environment, effect)),
  }
  const { definitions = [], ...wanted } = result
  for (const [name, value] of Object.entries(wanted))
    if (value !== undefined && actual[name] !== value)
      yield `lacks its effect on ${name}: ${actual[name]}, not ${value}`

  // The response must say so if a stop keeps a flag off, or if a document defines a flag under two keys.
  const said = outcome.out + outcome.err
  for (const definition of definitions as readonly FlagDefinition[]) {
    if (said.includes('was renamed to') && currentKey(namespace, definition.key) !== definition.key) continue
    const all: [string, EnvironmentSettings][] = [
      [defaultEnvironment, definition],
      ...Object.entries(definition.environments ?? {}),
    ]
    for (const [name, { enabled, switchSchedule }] of all) {
      const stored = find(definition.key)
      if (enabled === undefined || switchSchedule || (enabled && said.includes('stays off'))) continue
      if (!stored || resolveDefaultResult(stored, name, Date.now()).enabled !== enabled)
        yield `ignores the switch of a file: ${definition.key} in ${name}`
    }
  }
}

function resultIn(flag: Flag, environment: string, { users, targetedUser = users?.[0] ?? '' }: Effect) {
  const { fallthrough, overrides } = getEffectiveSettings(flag, environment).targeting
  return {
    isOn: resolveDefaultResult(flag, environment, Date.now()).enabled,
    percentage: sumPercentage(resolveWeights(fallthrough, Date.now()), 'on'),
    target: overrides?.targetingKey?.[targetedUser] ?? null,
  }
}
