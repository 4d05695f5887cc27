import { z } from 'zod'
import { warnings } from '../../schemas/common.ts'
import { previewReport } from '../../schemas/planned-changes.ts'

const places = () =>
  z.array(
    z.object({
      kind: z.enum(['flag', 'segment', 'proposal']),
      namespace: z.string(),
      key: z.string(),
      path: z.string(),
      attribute: z.string().optional(),
      isRemovable: z.boolean(),
      isReadOnly: z.boolean().optional().describe('True if the caller can see this place, but not change it'),
    }),
  )

/** The response to `POST /users/remove`. */
export const removalResponse = () =>
  z.object({
    removed: places(),
    left: places().describe(
      'Places that a person must change, because the value can mean others or the caller cannot write there',
    ),
    warnings,
    ...previewReport,
  })
export type Removal = z.infer<ReturnType<typeof removalResponse>>
