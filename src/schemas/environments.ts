import { z } from 'zod'

/** Responses about environments and their differences. */

export const environment = z.object({
  name: z.string(),
  startsOff: z.boolean().describe('true if flags are disabled there until they are enabled there'),
  shared: z.boolean().optional().describe('true if it exists in all namespaces'),
})

export const environments = z.object({ environments: z.array(environment) })

const comparison = z.object({
  namespace: z.string(),
  key: z.string(),
  enabled: z.record(z.string(), z.boolean()),
  differs: z.array(z.string()),
})
export const diff = z.object({
  environments: z.array(z.string()),
  missing: z.array(z.string()).optional().describe('Environments that no flag has, for example after a typo'),
  switched: z.array(comparison).describe('Enabled in some of the environments'),
  targeted: z.array(comparison).describe('Enabled in all or none of the environments, but with different settings'),
})

export const initReport = z.object({
  environments: z.array(
    z.object({
      name: z.string(),
      created: z.boolean().describe('false if it was already declared'),
      flags: z.int().describe('Flags that followed the switch of `default` there. They keep their state'),
      on: z.int().describe('Those of them that are on'),
    }),
  ),
  namespaces: z.array(z.string()).describe('The present namespaces'),
})
