import { z } from 'zod'
import { flagDocumentSchema } from '../../evaluation/model/schema.ts'
import { instant } from '../../schemas/common.ts'
import { environment } from '../../schemas/environments.ts'

/** Answers about the usage of flags, only for the API document. */

const services = () =>
  z.array(z.string()).optional().describe('Names of the API keys that evaluated the flag. Omitted if there are none')

const uncounted = () =>
  z.array(z.string()).optional().describe('SDKs that can read flags without reporting it. Omitted if there are none')

const partialCount = () =>
  z.object({
    variation: z.string().optional(),
    environment: z.string().optional(),
    from: instant.optional(),
    to: instant.optional(),
    count: z.int(),
  })

export const flagUsageResponse = () =>
  z.object({
    namespace: z.string(),
    key: z.string(),
    from: instant,
    to: instant,
    evaluations: z.int(),
    partial: z
      .literal(true)
      .optional()
      .describe("True if a node reached its counter limit, so some of the flag's evaluations are missing"),
    lastEvaluatedAt: instant
      .nullable()
      .describe(
        'Accurate to the minute for recent evaluations, later to the hour or day. null if more than 90 days ago',
      ),
    counts: z.array(partialCount()),
    clients: z.array(z.string()).describe('Clients that evaluated the flag, from the header User-Agent'),
    services: services(),
    uncounted: uncounted(),
  })
const partial = () =>
  z
    .literal(true)
    .optional()
    .describe(
      'True if there are more flags than nodes count separately. Some have no counts, and none is reported as one-sided',
    )

export const allUsageResponse = () =>
  z.object({
    partial: partial(),
    from: instant,
    to: instant,
    countedSince: instant,
    uncounted: uncounted(),
    flags: z.array(
      z.object({
        namespace: z.string(),
        key: z.string(),
        evaluations: z.int(),
        lastEvaluatedAt: instant.nullable(),
        hours: z.array(z.int()).describe('Evaluations per hour, the oldest first'),
      }),
    ),
    missing: z
      .array(
        z.object({
          namespace: z.string(),
          environment: z.string(),
          key: z.string().describe('Empty for the sum of all keys that were requested once'),
          count: z.int(),
          lastAskedAt: instant,
        }),
      )
      .describe('Requested flags that do not exist, the most frequent first'),
  })

export const environmentUsageResponse = () =>
  z.object({ environments: z.array(environment.extend({ evaluations: z.int().describe('Today and yesterday') })) })

const staleFlag = () =>
  z.object({
    namespace: z.string(),
    key: z.string(),
    reasons: z
      .array(z.enum(['unused', 'oneSided', 'overdue']))
      .describe(
        'unused: no evaluations; oneSided: the same variation for all users; overdue: past the expected removal date',
      ),
    variation: z.string().optional().describe('For oneSided: the variation that all users get'),
    lastEvaluatedAt: instant.nullable(),
    owner: flagDocumentSchema.shape.owner,
    lifecycle: flagDocumentSchema.shape.lifecycle,
    expectedUntil: flagDocumentSchema.shape.expectedUntil,
    blockedBy: z
      .object({
        flags: z.array(z.string()),
        segments: z.array(z.string()),
        clients: z.array(z.string()),
        services: services(),
      })
      .describe('Flags and segments that refer to the flag, and clients that evaluate it'),
    uncounted: uncounted(),
    removable: z
      .boolean()
      .describe('True if nothing refers to the flag, and 7 days of complete counts show no evaluation'),
  })

export const staleFlagsResponse = () =>
  z.object({
    partial: partial(),
    days: z.number(),
    countedSince: instant.describe('If this is later than the start of the period, only `overdue` is reported'),
    skipped: z
      .array(z.string())
      .optional()
      .describe('Namespaces that were not checked, because the caller can read only some of their environments'),
    flags: z.array(staleFlag()),
    finished: z
      .array(
        staleFlag().omit({ reasons: true }).extend({
          variation: z.string(),
        }),
      )
      .optional()
      .describe('Flags that are fully released in production, of any age. Their clients are those of up to 7 days'),
  })

export const usageReportResponse = () => z.object({ counted: z.boolean().describe('false for a repeated report') })

export type FlagUsage = z.infer<ReturnType<typeof flagUsageResponse>>
export type AllUsage = z.infer<ReturnType<typeof allUsageResponse>>
export type StaleReport = z.infer<ReturnType<typeof staleFlagsResponse>>
export type StaleFlag = StaleReport['flags'][number]
