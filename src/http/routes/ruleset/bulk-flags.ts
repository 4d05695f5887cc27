import { z } from 'zod'
import { classifyPatches } from '../../../authoring/edits/switch-patches.ts'
import { endStep } from '../../../base/pauses/yield-every.ts'
import type { Permissions } from '../../../catalog/audit-log/permissions.ts'
import { differences } from '../../../catalog/model/document-diff.ts'
import { type ResourceChange, withoutProvenance } from '../../../catalog/model/resource-change.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { warnings } from '../../../schemas/common.ts'
import { previewReport } from '../../../schemas/planned-changes.ts'
import { writing } from '../../access/access.ts'
import { ifMatch, invalid, stale } from '../../openapi/operation.ts'
import { key } from '../../schemas.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'
import { sendChanges } from '../../writes/writing.ts'
import { flagPatchQuery } from './flag-writes.ts'

const count = z.int().min(0)
/** The response of routes that change several flags and segments. */
export const bulkReport = z.object({
  created: count,
  updated: count,
  unchanged: count,
  deleted: count,
  kept: z
    .array(z.object({ path: z.string(), message: z.string() }))
    .optional()
    .describe('Flags and segments with later changes, which stay as they are'),
  warnings,
  ...previewReport,
})
const definition = z.looseObject({})
const differing = z.object({ path: z.string(), before: z.unknown().optional(), after: z.unknown().optional() })
const changedFlags = z.array(
  z.object({ key: z.string(), differs: z.array(differing), before: definition, after: definition }),
)
const report = bulkReport.extend({
  changes: changedFlags.optional().describe('Only for a dry run: the changes, deletions first'),
  changesLeftOut: count.optional().describe('Number of changes omitted from the response'),
})
/** Maximum changes in the report of a dry run. */
const changesShownMax = 1_000

const bulkQuery = flagPatchQuery.extend({
  from: key
    .optional()
    .describe('Copy the settings of this environment to `environment`. The patches must be empty; {} copies all flags'),
})
const patches = z.record(z.string(), z.record(z.string(), z.unknown()).nullable())

/** Adds `PATCH /flags`, which changes and deletes several flags in one write. */
export function bulkFlagsRoute(
  app: App,
  { catalog, warningCollector }: Pick<RouteServices, 'catalog' | 'warningCollector'>,
): void {
  app.route({
    method: 'PATCH',
    url: '/flags',
    config: {
      access: writing,
      operation: {
        tag: 'Flags',
        summary: 'Update or delete several flags atomically',
        body: patches.describe('A merge patch (RFC 7396) for each flag, by key. null deletes the flag.'),
        headers: ifMatch,
        example: { 'new-checkout': { enabled: false } },
        errorResponses: { ...stale, ...invalid },
        responses: { 200: () => report },
      },
    },
    schema: { querystring: bulkQuery, body: patches },
    // Lets evaluations pass between the phases of the request, each of which takes 2 ms for 1,000 patches.
    preValidation: endStep,
    preHandler: endStep,
    async handler({ query: { namespace, from, dryRun }, body, permissions }, reply) {
      const written = await reply.runWrite(
        (options) => catalog.patchFlags({ namespace, patches: body, from }, options),
        { kind: classifyPatches(Object.values(body)) },
      )
      const value = dryRun ? { ...written.value, ...shownChanges(written.changes, permissions) } : written.value
      return sendChanges(reply, { ...written, value }, warningCollector)
    },
  })
}

/** Returns the changes for the report of a dry run, the deletions first. */
function shownChanges(changes: readonly ResourceChange[], permissions: Permissions) {
  const isDeletion = ({ after }: ResourceChange) => after === null
  const ordered = [...changes.filter(isDeletion), ...changes.filter((one) => !isDeletion(one))]
  const left = changes.length - changesShownMax
  return {
    changes: ordered.slice(0, changesShownMax).map(({ key, ...change }) => {
      const before = permissions.flag(withoutProvenance(change.before as Flag))
      const after = permissions.flag(change.after ?? {})
      return { key, differs: differences(before, after), before, after }
    }),
    ...(left > 0 && { changesLeftOut: left }),
  }
}
