import { z } from 'zod'

/** The response to `POST /track`. */
export const trackResponse = () =>
  z.object({
    taken: z.int(),
    unknownEvent: z.int().describe('Events that no experiment in this environment uses'),
    notSplit: z.int().describe('Events without a subject, and of subjects that no rollout assigned'),
    malformed: z.int(),
    errors: z.array(z.object({ path: z.string(), message: z.string() })).describe('The first malformed events'),
    repeated: z.literal(true).optional().describe('True if another node has already counted this batch'),
  })
export type TrackResponse = z.infer<ReturnType<typeof trackResponse>>
