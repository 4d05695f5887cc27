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
  .describe('Flags and segments whose latest version this node cannot read until you upgrade it')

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
      behindMs: z.number().nullable().describe("How long its root hash has differed from this node's"),
      clockOffsetMs: z.number().nullable().describe('Its clock offset from this node, including network latency'),
      roundTripMs: z.number().nullable().optional().describe('The fastest recent round trip from this node'),
      region: z
        .string()
        .nullable()
        .optional()
        .describe('Equal for live members that are near each other: the lowest address among them'),
      version: z.string().nullable().describe("The node's Flags version, or null if it has not reported one"),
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
