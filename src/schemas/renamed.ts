import { z } from 'zod'
import { warnings } from './common.ts'
import { previewReport } from './planned-changes.ts'

/** The response to `POST /flags/:key/rename`. */
export const renamedResponse = () =>
  z.object({
    key: z.string(),
    formerKey: z.string(),
    references: z.int().describe('Number of other flags and segments that now refer to the new key'),
    warnings,
    ...previewReport,
  })
export type Renamed = z.infer<ReturnType<typeof renamedResponse>>
