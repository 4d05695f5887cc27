import { z } from 'zod'

export const restoreReport = () =>
  z.object({
    cluster: z.string().nullable().describe('The cluster that made the backup. Version 0.5.0 did not record it'),
    createdAt: z.string().describe('When the backup was made'),
    flags: z.number(),
    clone: z.boolean().optional().describe('True if the restored cluster will never merge with the original'),
    nodes: z.number().describe('The number of nodes that serve the restored data'),
  })

export type RestoreReport = z.infer<ReturnType<typeof restoreReport>>
