import type { Step } from './trace.ts'

/** Steps that only combine others. */
const combining: ReadonlySet<string> = new Set(['rule', 'all', 'any', 'not'])

/** Shortens a trace: a rule that did not match keeps only its first failing condition. All other steps remain. */
export function pickDecisiveSteps(steps: readonly Step[]): readonly Step[] {
  const failed = steps.flatMap(({ kind, at, outcome }) => (kind === 'rule' && outcome !== true ? [at] : []))
  const shown = new Set<string>()
  return steps.filter((step) => {
    const rule = failed.find((at) => step.at === at || step.at.startsWith(`${at}.`))
    if (rule === undefined) return step.kind !== 'rule' || step.details !== undefined
    const isReason = !combining.has(step.kind) && step.outcome !== true && !shown.has(rule)
    if (isReason) shown.add(rule)
    return isReason || (step.at === rule && !shown.has(rule))
  })
}
