import type { Warn } from '../../catalog/warnings/change-warnings.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { OutcomeTracker } from './model/outcome-tracker.ts'

/** Warns that a change discards the subjects that an experiment has counted so far. */
export function restartWarning(ruleset: Ruleset, outcomes: OutcomeTracker): Warn<FlagDefinition> {
  return (after, permissions, before) => {
    if (!before?.experiment || !after.experiment) return []
    const environments = new Set([defaultEnvironment, ...ruleset.others(after.namespace).environments.keys()])
    const users = [...environments]
      .filter((name) => permissions.seesEnvironment(name))
      .reduce((sum, name) => sum + outcomes.endedBy(before, after, name), 0)
    if (users === 0) return []
    const message = `restarts: its ${users} users and their events no longer count. Undo the change within an hour to keep them`
    return [{ code: 'EXPERIMENT_RESTARTED', path: 'experiment', message }]
  }
}
