import { z } from 'zod'
import { includesAll } from '../../base/confinement.ts'
import { forEachYielding } from '../../base/pauses/yield-every.ts'
import type { Permissions } from '../../catalog/audit-log/permissions.ts'
import { type Revision, withoutProvenance } from '../../catalog/model/resource-change.ts'
import { findWholeKey } from '../../catalog/model/segment-parts.ts'
import type { Flag, Segment } from '../../evaluation/model/model.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { type Access, overviewing } from '../../http/access/access.ts'
import { findReadPermissions } from '../../http/access/select-grants.ts'
import { invalid } from '../../http/openapi/operation.ts'
import { ackFields, approvalFields, key, previewFields, reason } from '../../http/schemas.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { sendChanges } from '../../http/writes/writing.ts'
import type { OpenProposal, User } from './model/find-user.ts'
import { findUserInProposal, type Place, withoutUser } from './model/find-user.ts'
import { removalResponse } from './schemas.ts'

const removalQuery = z.strictObject({
  namespace: key.optional().describe('Default: all'),
  ...previewFields,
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

      function buildRevision(kind: Revision['kind'], { namespace, key }: Flag | Segment): Revision {
        const revision: Revision = {
          kind,
          namespace,
          key,
          revise(held) {
            const places: Place[] = []
            const next = held && withoutUser(user, { kind, resource: permissions.flag(held as Flag | Segment) }, places)
            found.set(
              revision,
              places.map((place) => withWholeKey(ruleset, place)),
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
        const all = listResources(ruleset, permissions.namespacesAsked(query.namespace))
        const revisions: Revision[] = []
        await forEachYielding(all, ([kind, resource]) => {
          const revision = buildRevision(kind, resource)
          if (revision.revise(withoutProvenance(resource))) revisions.push(revision)
        })
        return catalog.applyBatch(revisions, { ...options, change: 'updated', getIntent: () => ({ named: 'user' }) })
      })
      const places = [...found.values()].flat()
      const readable = findReadPermissions(request) ?? permissions
      // If the caller can write to only one namespace, `query` has it even though the URL does not.
      const asked = new URLSearchParams(request.url.split('?')[1]).get('namespace') ?? undefined
      if (readable !== permissions && permissions.isRestricted)
        places.push(...(await findReadOnlyPlaces(ruleset, user, asked, { readable, writable: permissions })))
      await forEachYielding(await listProposals(readable), ({ id, changes }) => {
        const seen = changes
          .filter(({ namespace }) => (asked ?? namespace) === namespace)
          .map(({ before, after, ...name }) => ({
            ...name,
            before: readable.flag(before ?? {}),
            after: readable.flag(after ?? {}),
          }))
        places.push(...findUserInProposal(user, { id, changes: seen }))
      })
      const { warnings, approvals } = written.value
      const [removed, left] = [true, false].map((wanted) => places.filter(({ isRemovable }) => isRemovable === wanted))
      return sendChanges(reply, { ...written, value: { removed, left, warnings, approvals } }, warningCollector)
    },
  })
}

function listResources(ruleset: Ruleset, namespaces: readonly string[] = ruleset.namespaces()) {
  return namespaces.flatMap((namespace) => [
    ...ruleset.flags(namespace).map((flag) => ['flag', flag] as const),
    ...ruleset.segments(namespace).map((segment) => ['segment', segment] as const),
  ])
}

/** Names a long segment rather than the part that holds the user. */
function withWholeKey(ruleset: Ruleset, place: Place): Place {
  const { kind, namespace, key } = place
  return kind === 'flag' ? place : { ...place, key: findWholeKey(key, (name) => ruleset.segment(namespace, name)) }
}

/** Someone with several grants can find a user in more places than they may change. */
async function findReadOnlyPlaces(
  ruleset: Ruleset,
  user: User,
  asked: string | undefined,
  { readable, writable }: Record<'readable' | 'writable', Permissions>,
): Promise<readonly Place[]> {
  const places: Place[] = []
  await forEachYielding(listResources(ruleset, readable.namespacesAsked(asked)), ([kind, resource]) => {
    withoutUser(user, { kind, resource: readable.flag(withoutProvenance(resource)) }, places)
  })
  return places
    .filter(
      ({ namespace, path }) =>
        !includesAll(writable.namespaces, [namespace]) || !writable.within(namespace).seesPath(path),
    )
    .map((place) => ({ ...withWholeKey(ruleset, place), isRemovable: false, isReadOnly: true }))
}
