import { z } from 'zod'

const count = z.int().min(0)

const missingClient = z.object({
  name: z.string().optional().describe('The application name that the client sends, or the name of its API key'),
  instance: z.string().optional().describe("The client's host or process name, if it sends one"),
  address: z.string(),
  kind: z.string().describe('Such as FlagsClient or Unleash SDK'),
  lastSeenMs: count.describe('Time since its last contact'),
  pollsEveryMs: count.optional().describe('Only for clients that poll'),
})

const lastCutOffMs = count.optional().describe('Time since one of our server clients behind a proxy last became lost')

const formerClients = z.object({
  count,
  forMs: count.describe('Time until all of them have had time to reconnect or poll'),
})

/** What one node knows about a version of a flag. Nodes exchange it. */
export const nodeReceipt = z.object({
  hasVersion: z.boolean(),
  servedForMs: count.optional(),
  /** The switch in the environment of the question. Earlier releases send none of the optional properties below. */
  enabled: z.boolean().optional(),
  /** The clients from before the start of the node, which `unknown` includes. */
  former: formerClients.optional(),
  /** The clients of peers that it saw go down, which `unknown` does not include. */
  crashed: z.array(formerClients.extend({ id: z.string(), node: z.string() })).optional(),
  confirmed: count,
  confirmedOn: count.optional(),
  expected: count,
  expectedInMs: count,
  unknown: count,
  missing: z.array(missingClient),
  lost: z.object({ count, lastCutOffMs, clients: z.array(missingClient) }).optional(),
  withoutEnvironment: z.object({ count, clients: z.array(missingClient) }).optional(),
})
export type NodeReceipt = z.infer<typeof nodeReceipt>

export const receipt = z.object({
  key: z.string(),
  namespace: z.string(),
  version: z.string(),
  nodes: z.object({
    total: count.describe('Nodes that have not left the cluster'),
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
  lost: z
    .object({
      count,
      lastCutOffMs,
      clients: z.array(missingClient.extend({ node: z.string() })).describe('The first of them'),
    })
    .optional()
    .describe(
      'Clients that disappeared in the last 24 hours without confirming this version. They have exited, or may still serve an older one. Not included in clients.total',
    ),
  withoutEnvironment: z
    .object({ count, clients: z.array(missingClient.extend({ node: z.string() })).describe('The first of them') })
    .optional()
    .describe(
      'Connected clients that still serve the flag although it is off in this environment, because they select none, or one that does not exist. Only after init. Not included in clients.total',
    ),
  switch: z
    .object({
      environment: z.string(),
      nodesOn: count.describe('Reached nodes at which the flag is on in this environment'),
      nodesOff: count.describe('Reached nodes at which it is off. Nodes of earlier releases count for neither'),
      clientsOn: count.optional().describe('Confirmed clients in whose own environment the flag is on'),
      next: z
        .object({ at: z.string(), enabled: z.boolean() })
        .optional()
        .describe('The next planned step that changes the switch'),
      replacedBy: z
        .object({ version: z.string(), at: z.string(), actor: z.string(), reason: z.string().optional() })
        .optional()
        .describe('The last write after this version that changed the switch'),
    })
    .optional()
    .describe('The result: a later version can turn the flag on or off again. Missing at nodes of earlier releases'),
  reconnectingForMs: count
    .optional()
    .describe('Set right after a restore, while clients that no node knows about may still be reconnecting'),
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
    formerClients: z
      .array(formerClients.extend({ node: z.string() }))
      .optional()
      .describe('Clients of nodes that have stopped or restarted. They count as unknown, even if they have returned'),
  }),
})
