import { percentageOf } from '../../../src/authoring/releases/plan.ts'
import type { Rollout } from '../../../src/evaluation/model/model.ts'
import { weightsOf } from '../../../src/evaluation/model/served.ts'
import { ask } from './api.ts'
import type { NodeProcess } from './node-process.ts'

export const hourMs = 3_600_000

/** Returns the environment for a node whose clock is some hours ahead. */
export function shiftClock(hours: number) {
  const clock = new URL('../../compatibility/clock.ts', import.meta.url)
  return { NODE_OPTIONS: `--import=${clock}`, PROMISES_CLOCK_MS: String(hours * hourMs) }
}

/** Returns the share of users who will have a flag, some hours from now. */
export async function readPercentages(node: NodeProcess, key: string, hours: readonly number[]) {
  const fallthrough = (await ask(node, 'GET', `/flags/${key}`))?.body.fallthrough as { rollout: Rollout }
  return hours.map((hour) => percentageOf(weightsOf(fallthrough, Date.now() + hour * hourMs), 'on'))
}
