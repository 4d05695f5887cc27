import { z } from 'zod'
import { instant, problem, version, warnings } from './common.ts'
import { flag } from './definitions.ts'
import { impact } from './impact.ts'
import { requiredApprovals } from './planned-changes.ts'

/** Results of evaluations, also in the format of OFREP. */

const anyJson = z.unknown().describe('Any JSON')
const reason = z.enum(['STATIC', 'TARGETING_MATCH', 'SPLIT', 'DEFAULT', 'DISABLED', 'ERROR'])
const errorCode = z.enum([
  'FLAG_NOT_FOUND',
  'PARSE_ERROR',
  'TYPE_MISMATCH',
  'TARGETING_KEY_MISSING',
  'INVALID_CONTEXT',
  'GENERAL',
])

const step = z.looseObject({ kind: z.string(), at: z.string(), outcome: z.unknown() })
export const evaluation = z
  .object({
    key: z.string(),
    value: anyJson,
    variation: z.string().optional(),
    reason,
    ruleId: z.string().optional(),
    version: version.optional(),
    errorCode: errorCode.optional(),
    errorDetails: z.string().optional(),
    subjectMissing: z
      .literal(true)
      .optional()
      .describe('The percentage has no effect, because the context lacks targetingKey, or the attributes in bucketBy'),
    steps: z.array(step).optional(),
    environment: z.string().optional().describe('With explain, after init'),
    differsIn: z
      .array(z.object({ environment: z.string(), value: anyJson, variation: z.string().optional() }))
      .optional()
      .describe('With explain, after init: the declared environments that serve another variation'),
  })
  .meta({ id: 'Evaluation' })
export const evaluations = z.object({ results: z.array(z.union([evaluation, problem])) })

export const evaluationByGet = z.object({
  flag_id: z.string(),
  enabled: z.boolean(),
  variation: z.string().nullable(),
  value: anyJson,
  user_id: z.string().nullable(),
  reason,
  rule_id: z.string().optional(),
  error_code: errorCode.optional(),
  error_details: z.string().optional(),
  evaluated_at: instant,
})

export const features = z.object({ features: z.array(z.string()) })
export const explanation = z.object({
  flag,
  environment: z.string(),
  context: z.looseObject({}),
  result: evaluation,
  steps: z.array(step).optional(),
  fault: z.string().optional(),
})
const outcome = evaluation.omit({ version: true }).nullable()
export const whatIf = z.object({
  key: z.string(),
  changed: z.int(),
  results: z.array(z.object({ context: z.looseObject({}), before: outcome, after: outcome, changes: z.boolean() })),
  fault: z.string().optional(),
  warnings,
  approvals: requiredApprovals,
  impact,
})

export const ofrepFailure = z.object({ key: z.string(), errorCode, errorDetails: z.string().optional() })
export const ofrepSuccess = z.object({
  key: z.string(),
  value: anyJson.optional(),
  variant: z.string().optional(),
  reason,
  metadata: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])),
})
const endpoint = z.object({ requestUri: z.string() })
export const ofrepBulk = z.object({
  flags: z.array(z.union([ofrepSuccess, ofrepFailure])),
  metadata: z.object({ version: z.string(), reason: z.string().optional() }),
  eventStreams: z.array(
    z.object({
      type: z.literal('sse'),
      endpoint,
      inactivityDelaySec: z.int().describe('Seconds until a hidden tab closes the stream'),
    }),
  ),
  tracking: z.object({ endpoint }).optional().describe('The address for events. Absent if no flag has an experiment'),
})
