import { z } from 'zod'
import type { Json } from '../../../evaluation/model/model.ts'
import { vendorMetadata, vendorText } from '../../../formats/metadata.ts'

const json = z.unknown() as z.ZodType<unknown> as z.ZodType<Json>

const stepShape = z.object({
  variation: vendorText.nullish(),
  percentage: z.number().nullish(),
  date: z.string().nullish(),
})

const rule = z.object({
  name: vendorText.nullish(),
  query: vendorText.nullish(),
  variation: vendorText.nullish(),
  percentage: z.record(z.string(), z.number()).nullish(),
  progressiveRollout: z.object({ initial: stepShape.nullish(), end: stepShape.nullish() }).nullish(),
  disable: z.boolean().nullish(),
})

const experimentation = z.object({ start: z.string().nullish(), end: z.string().nullish() })

/** What a step of a scheduled rollout may change. */
const changes = {
  variations: z.record(z.string(), json).nullish(),
  targeting: z.array(rule).nullish(),
  defaultRule: rule.nullish(),
  experimentation: experimentation.nullish(),
  disable: z.boolean().nullish(),
}

/** What GO Feature Flag reads of a flag that decides a result; what only steers its exports, we ignore. */
const flag = z.object({
  ...changes,
  variations: z.record(z.string(), json, {
    error: ({ input }) => (input === undefined ? 'is missing. Convert flags of versions before 1.0 first' : undefined),
  }),
  defaultRule: rule,
  bucketingKey: vendorText.nullish(),
  scheduledRollout: z.array(z.object({ ...changes, date: z.string().nullish() })).nullish(),
  version: vendorText.nullish(),
  metadata: vendorMetadata.optional(),
})

/** A GO Feature Flag file, which maps keys to flags. */
export const goffDocument = z.record(z.string(), flag)

export type GoffFlag = z.infer<typeof flag>
export type GoffRule = z.infer<typeof rule>
export type GoffExperimentation = z.infer<typeof experimentation>
