import { z } from 'zod'
import { forEachYielding } from '../../base/pauses/yield-every.ts'
import type { Permissions } from '../../catalog/audit-log/permissions.ts'
import { type Revision, withoutProvenance } from '../../catalog/model/resource-change.ts'
import { findWholeKey } from '../../catalog/model/segment-parts.ts'
import type { Flag, Segment } from '../../evaluation/model/model.ts'
import { type Access, overviewing } from '../../http/access/access.ts'
import { invalid } from '../../http/openapi/operation.ts'
import { ackFields, approvalFields, key, reason, trueOrFalse } from '../../http/schemas.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { sendChanges } from '../../http/writes/writing.ts'
import type { OpenProposal } from './model/find-user.ts'
import { type Place, placesInProposal, withoutUser } from './model/find-user.ts'
import { removalResponse } from './schemas.ts'

const removalQuery = z.strictObject({
  namespace: key.optional().describe('Default: all'),
  dryRun: trueOrFalse.describe('Return the places without writing'),
  ...ackFields,
  ...approvalFields,
  reason,
})
// In the body, because proxies log URLs.
const removalBody = z.strictObject({
  id: z.string().min(1).max(1_024).describe('An id, an email address or any other value that identifies the user'),
  attributes: z
    .array(z.string().min(1))
    .max(100)
    .optional()
    .describe('Attributes that name users, in addition to targetingKey and the usual ones such as userId and email'),
})

/** Returns the open proposals that a caller sees. */
export type ListProposals = (permissions: Permissions) => Promise<readonly OpenProposal[]>

const removing: Access = { ...overviewing, role: 'write' }

/** Adds `POST /users/remove`, which removes a user from all flags and segments in one write. */
export function removalRoute(
  app: App,
  { catalog, warningCollector }: Pick<RouteServices, 'catalog' | 'warningCollector'>,
  listProposals: ListProposals,
): void {
  const { ruleset } = catalog
  app.route({
    method: 'POST',
    url: '/users/remove',
    config: {
      access: removing,
      operation: {
        tag: 'Flags',
        summary: 'Remove a user from all flags and segments',
        example: { id: 'user-4' },
        errorResponses: invalid,
        responses: { 200: removalResponse },
      },
    },
    schema: { querystring: removalQuery, body: removalBody },
    async handler(request, reply) {
      const { query, body: user, permissions } = request
      /** The places in each flag and segment, as last seen. */
      const found = new Map<Revision, readonly Place[]>()

      function revisionOf(kind: Revision['kind'], { namespace, key }: Flag | Segment): Revision {
        const revision: Revision = {
          kind,
          namespace,
          key,
          revise(held) {
            const places: Place[] = []
            const next = held && withoutUser(user, { kind, resource: permissions.flag(held as Flag | Segment) }, places)
            const shownKey = kind === 'flag' ? key : findWholeKey(key, (name) => ruleset.segment(namespace, name))
            found.set(
              revision,
              places.map((place) => ({ ...place, key: shownKey })),
            )
            return held && next && places.some(({ isRemovable }) => isRemovable)
              ? permissions.complete(held, next)
              : undefined
          },
        }
        return revision
      }

      const written = await reply.runWrite(async (options) => {
        found.clear()
        const all = (permissions.namespacesAsked(query.namespace) ?? ruleset.namespaces()).flatMap((namespace) => [
          ...ruleset.flags(namespace).map((flag) => ['flag', flag] as const),
          ...ruleset.segments(namespace).map((segment) => ['segment', segment] as const),
        ])
        const revisions: Revision[] = []
        await forEachYielding(all, ([kind, resource]) => {
          const revision = revisionOf(kind, resource)
          if (revision.revise(withoutProvenance(resource))) revisions.push(revision)
        })
        return catalog.applyBatch(revisions, { ...options, change: 'updated', intentOf: () => ({ named: 'user' }) })
      })
      const places = [...found.values()].flat()
      await forEachYielding(await listProposals(permissions), ({ id, changes }) => {
        const seen = changes
          .filter(({ namespace }) => (query.namespace ?? namespace) === namespace)
          .map(({ before, after, ...name }) => ({
            ...name,
            before: permissions.flag(before ?? {}),
            after: permissions.flag(after ?? {}),
          }))
        places.push(...placesInProposal(user, { id, changes: seen }))
      })
      const { warnings, approvals } = written.value
      const [removed, left] = [true, false].map((wanted) => places.filter(({ isRemovable }) => isRemovable === wanted))
      return sendChanges(reply, { ...written, value: { removed, left, warnings, approvals } }, warningCollector)
    },
  })
}
