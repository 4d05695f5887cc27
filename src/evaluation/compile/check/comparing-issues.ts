import type { InputIssue } from '../../../base/errors.ts'
import { measuredVariationsMax } from '../../../base/limits.ts'
import type { FlagDefinition, Rule, Serve, Targeting } from '../../model/model.ts'
import { joinPath } from '../../model/values/well-formed.ts'

/**
 * Returns the issues in the experiment, guards and bandits of a flag. They do not affect evaluations, so the compiler
 * ignores them.
 */
export function comparingIssues(flag: FlagDefinition): InputIssue[] {
  const { variations, environments = {} } = flag
  return [
    ...experimentIssues(flag),
    ...guardIssues(flag, '', variations),
    ...banditIssues(flag, '', flag),
    ...Object.entries(environments).flatMap(([name, settings]) => {
      const prefix = `${joinPath('environments', name)}.`
      return [...guardIssues(settings, prefix, variations), ...banditIssues(settings, prefix, flag)]
    }),
  ]
}

function experimentIssues({ experiment, variations }: FlagDefinition): InputIssue[] {
  if (!experiment) return []
  const issues = controlIssues(experiment.control, 'experiment.control', variations)
  const seen = new Set<string>()
  for (const [index, { name }] of experiment.events.entries()) {
    if (seen.has(name)) issues.push({ path: `experiment.events[${index}].name`, message: `"${name}" occurs twice` })
    seen.add(name)
  }
  return issues
}

function guardIssues(
  { fallthrough, rules = [] }: Targeting,
  prefix: string,
  variations: FlagDefinition['variations'],
): InputIssue[] {
  const issues = guardsOf(fallthrough).flatMap(({ against }, index) =>
    controlIssues(against, `${prefix}fallthrough.rollout.guards[${index}].against`, variations),
  )
  const misplaced = rules.flatMap(({ serve }: Rule, index) =>
    guardsOf(serve).length === 0
      ? []
      : [{ path: `${prefix}rules[${index}].serve.rollout.guards`, message: 'are only allowed in the fallthrough' }],
  )
  return [...issues, ...misplaced]
}

function banditIssues({ fallthrough, rules = [] }: Targeting, prefix: string, flag: FlagDefinition): InputIssue[] {
  const issues = rules.flatMap(({ serve }, index) =>
    rolloutOf(serve)?.bandit
      ? [{ path: `${prefix}rules[${index}].serve.rollout.bandit`, message: 'is only allowed in the fallthrough' }]
      : [],
  )
  const rollout = rolloutOf(fallthrough)
  if (!rollout?.bandit) return issues
  const path = `${prefix}fallthrough.rollout.bandit`
  const { weights, schedule, guards, bandit } = rollout
  if (schedule ?? guards ?? flag.experiment)
    issues.push({
      path,
      message: 'cannot be combined with a schedule, guard or experiment, because it changes the weights',
    })
  if (new Set(weights.map(({ variation }) => variation)).size < weights.length)
    issues.push({ path, message: 'requires weights with each variation once' })
  if (weights.length < 2 || weights.length > measuredVariationsMax)
    issues.push({ path, message: `requires 2 to ${measuredVariationsMax} weights` })
  if ((bandit?.floor ?? 0.05) * weights.length > 1)
    issues.push({ path: `${path}.floor`, message: `is too large for ${weights.length} variations` })
  return issues
}

function controlIssues(name: string, path: string, variations: FlagDefinition['variations']): InputIssue[] {
  const issues: InputIssue[] = []
  if (!Object.hasOwn(variations, name))
    issues.push({ path, message: `refers to the variation "${name}", which does not exist` })
  const count = Object.keys(variations).length
  if (count > measuredVariationsMax)
    issues.push({ path, message: `compares ${count} variations, more than the limit of ${measuredVariationsMax}` })
  return issues
}

function guardsOf(serve: Serve | undefined) {
  return rolloutOf(serve)?.guards ?? []
}

function rolloutOf(serve: Serve | undefined) {
  return serve && 'rollout' in serve ? serve.rollout : undefined
}
