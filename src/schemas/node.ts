import { z } from 'zod'

/** Responses of the routes about the node, only for the API document. */

export const root = z.string().describe('The version of the ruleset')

const outdated = z
  .array(
    z.object({
      kind: z.enum(['flag', 'segment']),
      namespace: z.string(),
      key: z.string(),
      served: z
        .enum(['earlier', 'none'])
        .describe('earlier: the node serves the last version that it can read; none: there is no such version'),
    }),
  )
  .describe('Flags and segments whose newest version requires a newer release of this node')

export const mesh = z.object({
  self: z.object({ id: z.string(), name: z.string(), address: z.string(), url: z.string() }),
  members: z.array(
    z.object({
      id: z.string(),
      name: z.string().describe('The setting --name'),
      address: z.string(),
      url: z.string(),
      state: z.enum(['alive', 'suspect', 'dead', 'left']),
      incarnation: z.number(),
      stateMs: z.number().nullable().describe('Time in this state'),
      root: z.string(),
      lastSeenMs: z.number().nullable(),
      behindMs: z.number().nullable().describe('Time for which its root has differed from the root of this node'),
      clockOffsetMs: z
        .number()
        .nullable()
        .describe('Difference of its clock to the clock of this node, including the network latency'),
      roundTripMs: z.number().nullable().optional().describe('The shortest of the last round trips from this node'),
      region: z
        .string()
        .nullable()
        .optional()
        .describe('Equal for live members that are near each other: the lowest address among them'),
      version: z
        .string()
        .nullable()
        .describe('Version of the program. null until the node reports it, and for releases that do not'),
      load: z
        .object({ cpuPercent: z.number(), memoryMb: z.number(), evaluationsPerSecond: z.number() })
        .nullable()
        .describe('Average of at least a minute. cpuPercent is relative to one core'),
      publicUrl: z.string().nullable().optional().describe('The setting --public-url'),
      featureLevel: z.int().nullable().optional().describe('Grows with each feature that all nodes must have'),
    }),
  ),
  ruleset: z.object({ root, flags: z.int(), segments: z.int(), faults: z.int(), tombstones: z.int() }),
  conflicts: z.int(),
  isolated: z.boolean().describe('True if all peers are unreachable and not all of them were stopped'),
  outdated,
  hints: z.array(z.string()).describe('Possible reasons for missing members'),
})

export const health = z.object({
  status: z.literal('ok'),
  node: z.string().optional(),
  root: root.optional(),
  outdated: outdated.optional(),
  notice: z.string().optional().describe('Data that the node could not read at its start'),
})
