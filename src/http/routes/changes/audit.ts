import { Readable } from 'node:stream'
import { z } from 'zod'
import { pageEntriesMax } from '../../../base/limits.ts'
import { nodeTime } from '../../../base/node-time.ts'
import type { Flag, Segment } from '../../../evaluation/model/model.ts'
import { administeringAll, overviewing, readingAll } from '../../access/access.ts'
import { instant, key, trueOrFalse } from '../../schemas.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'
import { readWholeEntry, summarizeEntry } from '../../views/log-entry-view.ts'
import { type Period, withScheduledWithin } from '../../views/scheduled-history.ts'

const auditQuery = z.strictObject({
  namespace: key.optional().describe('Default: all namespaces and the API keys'),
  key: z.string().optional().describe('A flag key, segment key or API key ID'),
  actor: z
    .string()
    .optional()
    .describe('Id or name of the person or API key that made the change, or `~` and a part of the name'),
  from: instant.optional().describe('Start time'),
  to: instant.optional().describe('End time'),
  conflict: trueOrFalse.describe(
    'Only changes that a concurrent change overwrote. A page can have fewer entries than `limit`',
  ),
  limit: z.coerce
    .number()
    .int()
    .min(1)
    .max(pageEntriesMax)
    .default(100)
    .describe('Maximum writes per page. The scheduled changes of the same period are listed too'),
  cursor: z.string().optional().describe('The nextCursor from the previous page'),
})

/**
 * Adds `GET /audit`, which lists the changes on all nodes, newest first, `GET /audit/verify`, which detects modified
 * entries, and `GET /audit/export`, whose result stays verifiable.
 */
export function auditRoutes(app: App, { catalog, reads }: Pick<RouteServices, 'catalog' | 'reads'>): void {
  const { log } = catalog

  app.route({
    method: 'GET',
    url: '/audit',
    config: {
      access: overviewing,
      operation: {
        tag: 'History',
        summary: 'List changes to flags, segments and API keys',
        responses: { 200: 'audit' },
      },
    },
    schema: { querystring: auditQuery },
    handler: (request) =>
      reads.history.run(async () => {
        const { namespace, from, to, conflict, ...query } = request.query
        const { permissions } = request
        // The filter would confirm the name of an author.
        const asked = permissions.namespacesAsked(namespace)
        const namespaces =
          query.actor === undefined || permissions.authors
            ? asked
            : (asked ?? catalog.ruleset.namespaces()).filter((name) => permissions.within(name).authors)
        if (namespaces?.length === 0) return { entries: [] }
        const { entries, nextCursor } = await log.search({ ...query, permissions, namespaces, fromMs: from, toMs: to })
        const isAsked = (one: Flag | Segment) =>
          (namespaces?.includes(one.namespace) ?? true) && (query.key === undefined || query.key === one.key)
        const shown = conflict
          ? entries.filter((entry) => entry.conflict)
          : // The changes of other actors are missing, so it is unknown how long a schedule applied.
            query.actor !== undefined
            ? entries
            : await withScheduledWithin(catalog, entries, findPagePeriod(request.query, nextCursor), isAsked)
        const seen = shown.filter((entry) =>
          permissions.seesEntry(entry, () => entry.after ?? log.definitionBefore(entry)),
        )
        const whole: object[] = []
        for (const entry of seen) whole.push(await readWholeEntry(permissions, log, entry))
        return { entries: whole, nextCursor }
      }, request),
  })

  app.route({
    method: 'GET',
    url: '/audit/export',
    config: {
      access: administeringAll,
      operation: {
        tag: 'History',
        summary: 'Export the audit log',
        responses: { 200: { type: 'text/plain', description: 'A line with a JSON object for each entry' } },
      },
    },
    async handler(_request, reply) {
      return reply.type('text/plain; charset=utf-8').send(Readable.from(log.save()))
    },
  })

  app.route({
    method: 'GET',
    url: '/audit/verify',
    config: {
      access: readingAll,
      operation: {
        tag: 'History',
        summary: "Verify this node's audit log",
        responses: { 200: 'verification' },
      },
    },
    async handler(request) {
      const { entries, from, to, broken, unreadable, refused, digest } = await reads.history.run(
        () => log.verify(),
        request,
      )
      const shown = broken.slice(0, pageEntriesMax).map((entry) => {
        return { ...summarizeEntry(entry), namespace: entry.namespace, kind: entry.kind, key: entry.key }
      })
      const intact = broken.length + unreadable.length + refused.length === 0
      return {
        intact,
        entries,
        from,
        to,
        digest,
        broken: shown,
        unreadable: unreadable.slice(0, pageEntriesMax),
        refused,
      }
    },
  })
}

/** Returns the period that a page covers. Periods leave no gaps, so every scheduled change appears on some page. */
function findPagePeriod(
  { from = 0, to = nodeTime.wallMs(), cursor }: z.infer<typeof auditQuery>,
  nextCursor?: string,
): Period {
  const endMs = Math.min(to, nodeTime.wallMs())
  return {
    fromMs: nextCursor === undefined ? from : Math.max(from, cursorMs(nextCursor)),
    toMs: cursor === undefined ? endMs : Math.min(endMs, cursorMs(cursor)),
  }
}

/** Returns the time of the entry that a cursor names. See cursorOf. */
function cursorMs(cursor: string): number {
  return Number.parseInt(cursor.slice(0, 12), 16)
}
