import { environmentsMax } from '../../base/limits.ts'
import { checkStepLimit, countSegmentSteps, countStepsWithReferences } from '../compile/conditions/steps.ts'
import { defaultEnvironment, getEffectiveSettings } from '../model/effective-settings.ts'
import type { Flag } from '../model/model.ts'
import type { Ruleset } from './ruleset.ts'

/** A stored flag or segment that exceeds a limit for new ones. It keeps working, and edits may reduce the excess. */
export interface ExceededLimit {
  readonly kind: 'flag' | 'segment'
  readonly namespace: string
  readonly key: string
  readonly message: string
}

type Stored = Pick<Ruleset, 'flag' | 'flags' | 'segment' | 'segments' | 'namespaces'>

/** Finds the stored flags and segments that exceed a limit. Yields after each one that it checks. */
export function* findExceededLimits(ruleset: Stored, found: ExceededLimit[]): Generator<undefined, void> {
  for (const namespace of ruleset.namespaces()) {
    for (const flag of ruleset.flags(namespace)) {
      const message = describeExcess(flag, ruleset)
      if (message !== '') found.push({ kind: 'flag', namespace, key: flag.key, message })
      yield
    }
    for (const segment of ruleset.segments(namespace)) {
      const message = checkStepLimit(countSegmentSteps(segment))
      if (message !== '') found.push({ kind: 'segment', namespace, key: segment.key, message })
      yield
    }
  }
}

function describeExcess(flag: Flag, ruleset: Stored): string {
  const { namespace, environments = {} } = flag
  const own = Object.keys(environments)
  if (own.length > environmentsMax) return `has ${own.length} environments, but the limit is ${environmentsMax}`
  for (const environment of [defaultEnvironment, ...own]) {
    const steps = countStepsWithReferences(getEffectiveSettings(flag, environment).targeting, {
      flag: (key) => {
        const named = ruleset.flag(namespace, key)
        return named && getEffectiveSettings(named, environment).targeting
      },
      segment: (key) => ruleset.segment(namespace, key),
    })
    const message = checkStepLimit(steps)
    if (message !== '') return message
  }
  return ''
}
