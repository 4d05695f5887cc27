import { z } from 'zod'
import { stopActions } from '../evaluation/model/stop.ts'

export const listedStop = () =>
  z.object({
    key: z.string().describe('The key of the flag'),
    environment: z.string(),
    action: z
      .enum(stopActions)
      .describe('off: turned the flag off. back: set its rollout to 0 %. pause: ended its schedule'),
    held: z.boolean().describe('True for the kill switch, which holds until a write explicitly turns the flag on'),
    at: z.string().meta({ format: 'date-time' }),
    version: z.string().describe('The write in the history of the flag'),
    by: z.string().optional(),
    reason: z.string().optional(),
  })

/** The response to `GET /stops`. */
export const stopsResponse = () => z.object({ stops: z.array(listedStop()).describe('Newest first') })
export type ListedStop = z.infer<ReturnType<typeof listedStop>>
