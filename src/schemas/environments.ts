import { z } from 'zod'

/** Responses about environments and their differences. */

export const environment = z.object({
  name: z.string(),
  startsOff: z.boolean().describe('true if flags are disabled there until they are enabled there'),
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
