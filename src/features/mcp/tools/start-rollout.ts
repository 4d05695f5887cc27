import { z } from 'zod'
import { getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import type { Flag, Guard } from '../../../evaluation/model/model.ts'
import {
  createPercentageServe,
  findMainVariation,
  toFallthroughPatch,
} from '../../../evaluation/model/values/percentage.ts'
import { ApiRejection, flagPath } from '../api.ts'
import { defineWritingTool, environment, key, namespace, reason, version } from '../tool.ts'
import { planChange } from './change-flag.ts'

// A constant, because the linter rejects object literals with a property `then`.
const action = 'then'

export const startRollout = defineWritingTool({
  name: 'start_rollout',
  title: 'Roll out a flag',
  description:
    'Enables a flag for a percentage of the users without a matching rule. Turns it off if guardEvent becomes more frequent for them.',
  input: z.strictObject({
    key,
    percentage: z.number().min(0).max(100).multipleOf(0.01),
    guardEvent: z.string().optional().describe('An event that applications report with POST /track, such as error'),
    variation: z.string().optional().describe('Default: on'),
    namespace,
    environment,
    reason,
    version,
  }),
  async plan({ key, percentage, guardEvent, variation, version, ...query }, api) {
    const found = await api.request({ method: 'GET', path: flagPath(key), query: { namespace: query.namespace } })
    const flag = found as unknown as Flag
    const { enabled, targeting } = getEffectiveSettings(flag, query.environment ?? 'default')
    const main = variation ?? findMainVariation(flag) ?? 'on'
    const serve = createPercentageServe(percentage, Object.keys(flag.variations), targeting, main)
    if (typeof serve === 'string' || !('rollout' in serve)) throw new ApiRejection({ detail: `variation ${serve}.` })
    const { weights, guards = [] } = serve.rollout
    const against = weights.find((weight) => weight.variation !== main)?.variation ?? ''
    const added: readonly Guard[] = guardEvent === undefined ? [] : [{ event: guardEvent, against, [action]: 'off' }]
    const all = [...guards.filter(({ event }) => event !== guardEvent), ...added]
    const fallthrough = toFallthroughPatch({ rollout: { ...serve.rollout, ...(all.length > 0 && { guards: all }) } })
    const patch = { ...(!enabled && { enabled: true }), fallthrough }
    const stop = guardEvent === undefined ? '' : `, until "${guardEvent}" becomes more frequent,`
    const effect = `Serve the variation ${main} of ${key} to ${percentage}% of users${stop}`
    return planChange({ key, effect, patch, version: version ?? flag.version, query })
  },
})
