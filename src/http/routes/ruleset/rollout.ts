import { z } from 'zod'
import { nodeTime } from '../../../base/node-time.ts'
import { applyRollout } from '../../../catalog/model/apply-rollout.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { rolloutAlgorithms } from '../../../evaluation/model/names.ts'
import { weightsSchema } from '../../../evaluation/model/schema.ts'
import { writing } from '../../access/access.ts'
import { ifMatch, invalid, missing, stale } from '../../openapi/operation.ts'
import { key, keyParams, reason, timeWithZone } from '../../schemas.ts'
import type { App } from '../../types.ts'
import { sendWritten } from '../../writes/writing.ts'

import { type FlagWriteDeps, flagWriteQuery } from './flag-writes.ts'

/** The documented body. */
const rolloutShape = z.strictObject({
  percentage: z.number().optional().meta({ minimum: 0, maximum: 100, multipleOf: 0.01 }),
  variation: z.string().optional().describe('Gets the percentage. Default: on'),
  weights: weightsSchema
    .optional()
    .describe('The weights of all variations in basis points, such as 2500 for 25 %. Replaces `percentage`'),
  rule: z
    .union([z.string().min(1), z.int().min(1)])
    .optional()
    .describe('The ID of the rule to change, or its number from 1. Default: the default rule'),
  at: timeWithZone.optional().describe('When the change takes effect. Default: now'),
  environment: key.optional().describe('Defaults to the `environment` query parameter, then to `default`'),
  keepExisting: z
    .string()
    .min(1)
    .optional()
    .describe(
      'Existing users keep their variation. `assigned`: those whose context contains it, such as `new-checkout=on`. Other attributes: those whose date in it is before this change, if the flag is on',
    ),
  bucketBy: z
    .union([z.string().min(1), z.array(z.string().min(1)).min(1)])
    .optional()
    .describe(
      'The attribute that decides, such as `company`, so that all users of a company get the same variation. Default: that of the flag, or `targetingKey`',
    ),
  algorithm: z
    .enum(rolloutAlgorithms)
    .optional()
    .describe('The bucketing algorithm, for third-party SDKs. Only for flags without percentages'),
  reason,
})

const rolloutBody = rolloutShape.superRefine(({ percentage, variation, weights, rule, at, keepExisting }, context) => {
  const reject = (name: string, message: string) => context.addIssue({ code: 'custom', path: [name], message })
  if (weights === undefined && percentage === undefined) reject('percentage', 'is required unless `weights` is set')
  if (weights !== undefined && percentage !== undefined) reject('percentage', 'cannot be combined with `weights`')
  if (weights !== undefined && variation !== undefined) reject('variation', 'cannot be combined with `weights`')
  if (rule !== undefined && keepExisting !== undefined) reject('rule', 'cannot be combined with `keepExisting`')
  if (at !== undefined && keepExisting !== undefined) reject('at', 'cannot be combined with `keepExisting`')
})

/** Also accepts the name that the percentage has in flag definitions. */
const anyRolloutBody = z.preprocess((body) => {
  if (typeof body !== 'object' || body === null || 'percentage' in body) return body
  const name = 'rolloutPercentage' in body ? 'rolloutPercentage' : 'rollout_percentage'
  const { [name]: percentage, ...rest } = body as Record<string, unknown>
  return { percentage, ...rest }
}, rolloutBody)

export function rolloutRoute(app: App, { catalog, warn }: FlagWriteDeps): void {
  app.route({
    method: 'POST',
    url: '/flags/:key/rollout',
    config: {
      access: writing,
      operation: {
        tag: 'Flags',
        summary: 'Serve a variation to a percentage of users',
        headers: ifMatch,
        body: rolloutBody,
        example: { percentage: 50, reason: 'no complaints so far' },
        errorResponses: { ...missing, ...stale, ...invalid },
        responses: { 200: 'flag' },
      },
    },
    schema: { params: keyParams, querystring: flagWriteQuery, body: anyRolloutBody },
    async handler({ query, params, body }, reply) {
      const withRollout = (flag: Flag, environment: string) =>
        applyRollout(flag, { ...body, environment }, nodeTime.now().wallMs)
      const written = await reply.runWrite(
        (options) => catalog.flags.revise(query.namespace, params.key, withRollout, options),
        body,
      )
      return sendWritten(reply, written, warn)
    },
  })
}
