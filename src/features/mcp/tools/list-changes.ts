import { z } from 'zod'
import { describeChanges, formatChange } from '../../../authoring/description/describe-changes.ts'
import type { LogEntry } from '../../../catalog/audit-log/log-entry.ts'
import { defineReadingTool, key, namespace } from '../tool.ts'

/** An entry of `GET /audit`, with the definition before the change. */
interface Entry extends Omit<LogEntry, 'before' | 'after'> {
  readonly before: object | null
  readonly after: object | null
  readonly usersLeftOut?: number
}

export const listChanges = defineReadingTool({
  name: 'list_changes',
  title: 'List changes',
  description: 'Returns who changed what and why, newest first.',
  input: z.strictObject({
    key: key.optional(),
    namespace,
    since: z.string().optional().describe('Such as 2026-12-31T10:00:00Z'),
  }),
  list: 'changes',
  async read({ since, ...query }, api) {
    const result = await api.request({ method: 'GET', path: '/audit', query: { ...query, from: since, limit: '50' } })
    const changes = (result.entries as Entry[]).map(
      ({ at, actor, kind, key, change, reason, approval, before, after, usersLeftOut }) => ({
        at,
        by: actor.name,
        kind,
        key,
        change,
        reason,
        approval,
        usersLeftOut,
        // A deletion removes everything.
        differences: after ? describeChanges(before, after).map(formatChange) : undefined,
      }),
    )
    return { more: result.nextCursor === undefined ? undefined : 'Older changes exist.', changes }
  },
})
