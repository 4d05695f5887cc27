import type { InputIssue } from '../../../base/errors.ts'
import type { EnvironmentSettings, FlagDefinition } from '../../model/model.ts'
import { sameJson } from '../../model/values/same-json.ts'

/**
 * Returns the issues that an edit introduces. Two valid writes can merge into an invalid flag or segment, so existing
 * issues are tolerated: users must be able to turn it off and repair it step by step. List positions are ignored,
 * because removing a rule shifts the others. A value may stay above a limit if the edit reduces it.
 */
export function findNewIssues(
  issues: readonly InputIssue[],
  before: () => readonly InputIssue[],
): readonly InputIssue[] {
  if (issues.length === 0) return issues
  const known = Map.groupBy(before(), identifyIssue)
  return issues.filter((issue) => {
    const left = known.get(identifyIssue(issue)) ?? []
    const held = left.findIndex(({ excess = 0 }) => excess >= (issue.excess ?? 0))
    if (held >= 0) left.splice(held, 1)
    return held < 0
  })
}

function identifyIssue({ path, message, excess }: InputIssue): string {
  const kind = excess === undefined ? message : message.replaceAll(/\d+/g, 'N')
  return `${path.replaceAll(/\[\d{1,9}\]/g, '[]')} ${kind}`
}

/** True if two definitions of a flag differ only in switches and their schedules. */
export function isSwitchingOnly(before: FlagDefinition, after: FlagDefinition): boolean {
  return sameJson(withoutSwitches(before), withoutSwitches(after))
}

function withoutSwitches({ environments = {}, ...flag }: FlagDefinition): object {
  const targetings = Object.entries(environments)
    .map(([name, settings]) => [name, withoutSwitch(settings)] as const)
    .filter(([, settings]) => Object.keys(settings).length > 0)
  return { ...withoutSwitch(flag), environments: Object.fromEntries(targetings) }
}

function withoutSwitch<T extends EnvironmentSettings>({ enabled: _e, switchSchedule: _s, ...rest }: T): object {
  return rest
}
