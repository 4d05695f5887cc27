import { z } from 'zod'
import { listedStop } from './stops.ts'

const flagName = () => z.object({ namespace: z.string(), key: z.string() })

/** The response to `GET /status`. */
export const statusResponse = () =>
  z.object({
    namespaces: z.array(z.string()),
    releases: z
      .array(
        flagName().extend({
          environment: z.string(),
          now: z.string().describe('What users get, in words'),
          next: z.string().optional().describe('The next step, in words'),
        }),
      )
      .describe('Rollouts with a further step or a guard'),
    stops: z.array(listedStop().extend({ namespace: z.string() })).describe('Emergencies, newest first'),
  })

/** The response to `GET /search`. */
export const searchResponse = () =>
  z.object({
    flags: z.array(flagName().extend({ description: z.string().optional() })).describe('The best matches first'),
  })

export type CompanyStatus = z.infer<ReturnType<typeof statusResponse>>
export type SearchResult = z.infer<ReturnType<typeof searchResponse>>
