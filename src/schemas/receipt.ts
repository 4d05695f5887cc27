import { z } from 'zod'

const count = z.int().min(0)

const missingClient = z.object({
  name: z.string().optional().describe('The application name that the client sends, or the name of its API key'),
  address: z.string(),
  kind: z.string().describe('Such as FlagsClient or Unleash SDK'),
  lastSeenMs: count.describe('Time since its last contact'),
  pollsEveryMs: count.optional().describe('Only for clients that poll'),
})

/** What one node knows about a version of a flag. Nodes exchange it. */
export const nodeReceipt = z.object({
  hasVersion: z.boolean(),
  servedForMs: count.optional(),
  confirmed: count,
  expected: count,
  expectedInMs: count,
  unknown: count,
  missing: z.array(missingClient),
})
export type NodeReceipt = z.infer<typeof nodeReceipt>

export const receipt = z.object({
  key: z.string(),
  namespace: z.string(),
  version: z.string(),
  nodes: z.object({
    total: count.describe('Nodes that have not left the mesh'),
    reached: count.describe('Nodes that evaluate with this version or a later one'),
    servedForMs: count.optional().describe('Time for which all of them have done so, if they remember it'),
  }),
  clients: z
    .object({
      total: count,
      confirmed: count.describe('Clients that evaluate with this version or a later one'),
      expected: count.describe('Polling clients whose next poll confirms it'),
      expectedBy: z.string().meta({ format: 'date-time' }).optional().describe('When all of them should have polled'),
      unknown: count.describe('Clients that do not answer, or cannot confirm a version'),
    })
    .describe('Clients that keep flags in memory, on the nodes that answer'),
  waitingFor: z.object({
    nodes: z.array(
      z.object({
        name: z.string(),
        url: z.string(),
        reason: z
          .enum(['earlier version', 'no answer', 'unreachable'])
          .describe('no answer: the node is busy or has an earlier release; its clients are unknown too'),
      }),
    ),
    clients: z.array(missingClient.extend({ node: z.string() })).describe('The first of them, from each node'),
  }),
})
