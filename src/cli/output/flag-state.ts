import { describeNextStep, describeSettings } from '../../authoring/description/settings-text.ts'
import { clusterNow } from '../../base/cluster-clock.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { formatUtcTime } from './format-ago.ts'

/** Summarizes what users get in an environment, and the next scheduled change. */
export function describeState(flag: Flag, environment: string): string {
  const next = describeNextStep(flag, environment, clusterNow(), formatUtcTime)
  return `${describeSettings(flag, environment, clusterNow())}${next ? ` (${next})` : ''}`
}
