import { isStopKey, parseRegisterKey } from '../../base/register-keys.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import { openEnvelope } from '../../evaluation/ruleset/envelope.ts'

/**
 * True for a switch-off or a release step. `--save-seconds` does not delay these, because a node that starts alone
 * after a power cut would turn the flag back on, or take the release back a step.
 */
export function isUrgent({ key, value }: RegisterRecord): boolean {
  if (value === null) return false
  const name = parseRegisterKey(key)
  if (name?.kind !== 'flag' || name.part !== 'targeting') return isStopKey(key)
  const envelope = openEnvelope(value)
  return typeof envelope !== 'string' && Boolean(envelope.waitingSteps ?? envelope.rollout ?? envelope.metricPlan)
}
