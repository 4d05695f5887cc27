import { z } from 'zod'
import { flagDocumentSchema, namedFlagSchema, segmentDocumentSchema } from '../evaluation/model/schema.ts'
import { instant, version, warnings } from './common.ts'
import { root } from './node.ts'
import { previewReport } from './planned-changes.ts'

/** Responses with flags and segments. */

const known = {
  version,
  createdAt: instant,
  updatedAt: instant,
  updatedBy: z.string().optional(),
  warnings,
  ...previewReport,
}
const ofResponse = {
  version: true,
  createdAt: true,
  updatedAt: true,
  updatedBy: true,
  warnings: true,
  dryRun: true,
  approvals: true,
  impact: true,
} as const
const { rolloutPercentage: _p, rollout_percentage: _u, ...flagShape } = flagDocumentSchema.shape

const complete = {
  key: namedFlagSchema,
  namespace: z.string(),
  type: flagShape.type.unwrap(),
  variations: flagShape.variations.unwrap(),
  enabled: z.boolean(),
}
export const flag = z
  .object({
    ...flagShape,
    ...complete,
    ...known,
    environment: z.string().optional().describe('Present if the flag has the settings of one environment'),
  })
  .meta({ id: 'Flag' })
const flagDefinition = flag.omit({ ...ofResponse, environment: true })

export const segment = z
  .object({
    ...segmentDocumentSchema.shape,
    namespace: z.string(),
    override: z.string().optional().describe('Only with `environment`: set to it if this is its override'),
    ...known,
  })
  .meta({ id: 'Segment' })
const segmentDefinition = segment.omit({ ...ofResponse, override: true })

const nextCursor = z.string().optional()
export const flags = z.object({
  flags: z.array(flag),
  nextCursor,
  total: z.int().optional().describe('Only with `words`: the number of flags that contain them'),
})
export const segments = z.object({ segments: z.array(segment), nextCursor })
export const exported = z.union([
  z.object({ flags: z.array(flagDefinition), segments: z.array(segmentDefinition) }),
  z
    .object({ metadata: z.object({ flagSetId: z.string() }), flags: z.record(z.string(), z.looseObject({})) })
    .loose()
    .describe('Only for `format=flagd`'),
])

const keyLists = z.object({ flags: z.array(z.string()), segments: z.array(z.string()) })
const inPrivate = { createdAt: true, updatedAt: true } as const
const idSalt = z.string().optional().describe('The salt of the hashes that replace user ids in a private ruleset')
export const ruleset = z.object({
  format: z.int().describe('Increases if older clients cannot read the ruleset'),
  root,
  namespace: z.string(),
  environment: z.string(),
  since: z.string().optional(),
  flags: z.array(flag.partial(inPrivate).extend({ idSalt })),
  segments: z.array(segment.partial(inPrivate).extend({ idSalt, idsIgnoreCase: z.literal(true).optional() })),
  removed: keyLists.optional(),
})
