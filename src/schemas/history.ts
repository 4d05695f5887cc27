import { z } from 'zod'
import { changeKinds, resourceKinds } from '../catalog/audit-log/log-entry.ts'
import { stopActions } from '../evaluation/model/stop.ts'
import { instant, version } from './common.ts'
import { approval } from './planned-changes.ts'

/** Answers about the history and the audit log, only for the API document. */

const summaryShape = {
  version,
  at: instant,
  actor: z.object({ id: z.string(), name: z.string(), from: z.string() }),
  node: z.string(),
  change: z.enum(changeKinds),
  reason: z.string().optional(),
  requestId: z.string().optional(),
  explains: z.string().optional().describe('The version to which this entry adds a reason'),
  approval: approval.optional().describe('Only for changes of protected environments'),
  stops: z
    .array(z.object({ environment: z.string(), action: z.enum(stopActions), held: z.boolean() }))
    .optional()
    .describe('The switch-offs and rollout stops that this change made. See GET /stops'),
  conflict: z.boolean().optional().describe('True if a concurrent change overwrote this one'),
}
export const history = z.object({ versions: z.array(z.object(summaryShape)) })
const resourceShape = { namespace: z.string().optional(), kind: z.enum(resourceKinds), key: z.string() }
export const entry = z.object({
  ...summaryShape,
  ...resourceShape,
  registers: z.array(z.string()),
  beforeVersion: z.string().nullable(),
  before: z
    .looseObject({})
    .nullable()
    .describe('null if the flag or segment did not exist, or if the log no longer has the entry'),
  after: z.looseObject({}).nullable(),
  usersLeftOut: z
    .number()
    .optional()
    .describe(
      'Changed users of a long segment that the entry leaves out. `before` has only the removed users of such a segment, and `after` the added ones',
    ),
})
export const audit = z.object({ entries: z.array(entry), nextCursor: z.string().optional() })
export const verification = z.object({
  intact: z.boolean(),
  entries: z.int(),
  from: z.string().optional().describe('Time of the oldest entry'),
  to: z.string().optional().describe('Time of the newest entry'),
  digest: z.string().describe('Equal on all nodes with the same log'),
  broken: z.array(z.object({ ...summaryShape, ...resourceShape })),
  unreadable: z.array(z.string()),
  refused: z.array(z.string()).describe('Forged entries that this node rejected since its start'),
})

const changedResources = z.array(z.object({ ...resourceShape, changes: z.int(), latest: z.object(summaryShape) }))
export const changes = z.object({
  since: instant,
  changes: z.int(),
  truncated: z.boolean().optional(),
  by: z.record(z.string(), z.int()),
  nodes: z.record(z.string(), z.int()),
  resources: changedResources,
  things: changedResources.meta({ deprecated: true, description: 'The same as `resources`' }),
})
