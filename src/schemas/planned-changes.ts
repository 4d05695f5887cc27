import { z } from 'zod'
import { documentFormats } from '../base/document-formats.ts'
import { instant, warnings } from './common.ts'
import { impact } from './impact.ts'

/** Responses about changes that may not be stored yet: imports, and writes with `?propose=true`. */

const plannedChange = z.object({
  kind: z.enum(['flag', 'segment']),
  namespace: z.string(),
  key: z.string(),
  change: z.enum(['created', 'updated', 'deleted']),
  differs: z
    .array(z.object({ path: z.string(), before: z.unknown().optional(), after: z.unknown().optional() }))
    .optional(),
  before: z.looseObject({}).optional().describe('The definition before the import. Missing for new flags and segments'),
  after: z
    .looseObject({})
    .optional()
    .describe('The definition after the import. Missing for deleted flags and segments'),
})
export const protection = z.object({ namespace: z.string(), environment: z.string(), approvals: z.int() })
export const requiredApprovals = z
  .array(protection)
  .optional()
  .describe('Only for a dry run: the protected environments that it changes')
/** What `dryRun=true` and `impact=true` add to the response of a write. */
export const previewReport = {
  dryRun: z.boolean().optional().describe('True for a dry run, which writes nothing'),
  approvals: requiredApprovals,
  impact,
}

export const deletionReport = z
  .object({ warnings, ...previewReport })
  .describe('Only with `dryRun=true` or `impact=true`')

const person = z.object({ id: z.string(), name: z.string() })
const opinion = z.object({
  by: person,
  agrees: z.boolean(),
  comment: z.string().optional(),
  at: instant,
  counts: z.boolean().describe('False if the person no longer has the right to make the change'),
})
export const proposal = z
  .object({
    id: z.string(),
    url: z.string().describe('Its page'),
    state: z
      .enum(['open', 'approved', 'declined', 'outdated', 'applied'])
      .describe('approved: has all approvals, but must be applied. outdated: the flag or segment has changed since'),
    author: person,
    reason: z.string().optional(),
    createdAt: instant,
    expiresAt: instant,
    required: z.int().describe('Number of people who must approve it. With 0, an open proposal can be applied'),
    environments: z.array(protection),
    opinions: z.array(opinion),
    changes: z
      .array(
        plannedChange.extend({
          saved: plannedChange.shape.before.describe(
            'The definition that the author edited. Present if `before` is what was last served instead',
          ),
        }),
      )
      .describe('Definitions are only included when you request a single proposal'),
    warnings: z
      .array(z.object({ code: z.string(), path: z.string(), message: z.string(), dependent: z.string().optional() }))
      .optional()
      .describe('Flags that require a variation which the proposal removes'),
    impact,
    mayDecide: z.boolean().describe('True if the caller can approve or decline it'),
    applied: z.string().optional().describe('The new version of the flags and segments'),
  })
  .meta({ id: 'Proposal' })

export const approval = z.union([
  z.object({ proposal: z.string(), by: z.array(person.extend({ comment: z.string().optional() })) }),
  z.object({ because: z.enum(['emergency', 'reviewed', 'automatic', 'unprotected']) }),
])

const counts = z.object({ created: z.int(), updated: z.int(), unchanged: z.int(), deleted: z.int() })
const issue = z.object({ path: z.string(), message: z.string() })
export const importReport = z.looseObject({
  format: z.enum(documentFormats).describe('The format of the imported document'),
  flags: counts,
  segments: counts,
  plan: z
    .string()
    .optional()
    .describe('Only for a dry run. Send it as If-Match to import only if the result would be the same'),
  ...previewReport,
  changes: z.array(plannedChange).optional().describe('Only for a dry run: the changes, deletions first'),
  changesLeftOut: z.int().optional().describe('Number of changes omitted from the response'),
  changedNamespaces: z
    .array(z.string())
    .optional()
    .describe("The namespaces with changes, unless that is only the request's own"),
  environments: z
    .array(z.string())
    .optional()
    .describe('The environments that the import writes, unless it writes whole flags'),
  drift: z
    .array(
      z.object({
        kind: z.enum(['flag', 'segment']),
        namespace: z.string(),
        key: z.string(),
        path: z.string(),
        file: z.unknown().optional(),
        cluster: z.unknown().optional(),
      }),
    )
    .optional()
    .describe(
      'With threeWay: up to 1,000 changes in the cluster that the import keeps. An empty path is the whole resource',
    ),
  skipped: z.array(issue).optional().describe('Skipped flags and segments, with their path in the document'),
  warnings,
})
