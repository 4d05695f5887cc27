import type { InputIssue } from '../../../base/errors.ts'
import { measuredVariationsMax } from '../../../base/limits.ts'
import type { FlagDefinition, Serve, Targeting } from '../../model/model.ts'
import { joinPath } from '../../model/values/well-formed.ts'

/** Checks a flag's experiment, guards and bandits. The compiler skips these because they do not affect evaluation. */
export function checkComparisons(flag: FlagDefinition): InputIssue[] {
  const { variations, environments = {} } = flag
  const checkSettings = (settings: Targeting, prefix: string) => [
    ...misplacedIssues(settings, prefix),
    ...guardIssues(settings, prefix, variations),
    ...banditIssues(settings, prefix, flag),
    ...waitingIssues(settings, prefix, variations),
  ]
  return [
    ...experimentIssues(flag),
    ...checkSettings(flag, ''),
    ...Object.entries(environments).flatMap(([name, own]) => checkSettings(own, `${joinPath('environments', name)}.`)),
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

function misplacedIssues({ rules = [] }: Targeting, prefix: string): InputIssue[] {
  return rules.flatMap(({ serve }, index) =>
    (['guards', 'bandit', 'waitingSteps', 'release'] as const)
      .filter((name) => findRollout(serve)?.[name])
      .map((name) => ({
        path: `${prefix}rules[${index}].serve.rollout.${name}`,
        message: `${name === 'bandit' ? 'is' : 'are'} only allowed in the fallthrough`,
      })),
  )
}

function guardIssues(
  { fallthrough }: Targeting,
  prefix: string,
  variations: FlagDefinition['variations'],
): InputIssue[] {
  return listGuards(fallthrough).flatMap(({ against }, index) =>
    controlIssues(against, `${prefix}fallthrough.rollout.guards[${index}].against`, variations),
  )
}

function waitingIssues(
  { fallthrough }: Targeting,
  prefix: string,
  variations: FlagDefinition['variations'],
): InputIssue[] {
  const { waitingSteps, release, schedule, bandit, weights = [] } = findRollout(fallthrough) ?? {}
  if (release?.stopIf && release.dates)
    return [
      {
        path: `${prefix}fallthrough.rollout.release.stopIf`,
        message: 'belongs in waitingSteps, because steps with dates cannot wait for a metric',
      },
    ]
  if (!waitingSteps) return []
  const path = `${prefix}fallthrough.rollout.waitingSteps`
  const { variation, percentages } = waitingSteps
  const issues = controlIssues(variation, `${path}.variation`, variations)
  if (schedule ?? bandit)
    issues.push({ path, message: 'cannot be combined with a schedule or a bandit. Set a percentage to end them' })
  if (weights.length !== 2 || weights.filter((one) => one.variation === variation).length !== 1)
    issues.push({ path, message: `require weights for "${variation}" and one other variation` })
  if (percentages.some((step, index) => step <= (percentages[index - 1] ?? 0)))
    issues.push({ path: `${path}.percentages`, message: 'must grow' })
  return issues
}

function banditIssues({ fallthrough }: Targeting, prefix: string, flag: FlagDefinition): InputIssue[] {
  const rollout = findRollout(fallthrough)
  if (!rollout?.bandit) return []
  const issues: InputIssue[] = []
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

function listGuards(serve: Serve | undefined) {
  return findRollout(serve)?.guards ?? []
}

function findRollout(serve: Serve | undefined) {
  return serve && 'rollout' in serve ? serve.rollout : undefined
}
