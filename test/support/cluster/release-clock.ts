import { sumPercentage } from '../../../src/authoring/releases/plan.ts'
import type { Rollout } from '../../../src/evaluation/model/model.ts'
import { resolveWeights } from '../../../src/evaluation/model/served.ts'
import { ask, meshOf } from './api.ts'
import { makeDirectory, type NodeProcess, startNode } from './node-process.ts'

export const hourMs = 3_600_000

/** Returns the environment for a node whose clock is some hours ahead. */
export function shiftClock(hours: number) {
  const clock = new URL('../../compatibility/clock.ts', import.meta.url)
  return { NODE_OPTIONS: `--import=${clock}`, PROMISES_CLOCK_MS: String(hours * hourMs) }
}

/** Returns the share of users who will have a flag, some hours from now. */
export async function readPercentages(node: NodeProcess, key: string, hours: readonly number[]) {
  const fallthrough = (await ask(node, 'GET', `/flags/${key}`))?.body.fallthrough as { rollout: Rollout }
  return hours.map((hour) => sumPercentage(resolveWeights(fallthrough, Date.now() + hour * hourMs), 'on'))
}

/** Releases a flag to 5%, and to everyone after `ms`. The command's shortest step is a minute. */
export async function releaseIn(node: NodeProcess, ms: number, key = 'f') {
  const weights = (on: number) => [
    { variation: 'on', weight: on },
    { variation: 'off', weight: 10_000 - on },
  ]
  const guards = JSON.parse('[{"event": "error", "against": "off", "then": "off"}]')
  const schedule = [{ at: new Date(Date.now() + ms).toISOString(), weights: weights(10_000) }]
  const fallthrough = { rollout: { weights: weights(500), schedule, guards } }
  await ask(node, 'POST', '/flags', { key, enabled: true, fallthrough })
}

/** Returns a function that starts the same node again, with its clock some hours ahead. */
export function createMachine(cluster: string) {
  const dataDir = makeDirectory()
  return async (hours: number, { seed, ...options }: { seed?: NodeProcess; program?: string } = {}) => {
    const seeds = seed ? ['--seeds', (await meshOf(seed)).members[0]?.address ?? ''] : []
    return startNode({ ...options, dataDir, cluster, env: shiftClock(hours), args: ['--multicast', 'off', ...seeds] })
  }
}
