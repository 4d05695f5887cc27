import { z } from 'zod'
import { errorCatalogue } from '../base/errors.ts'
import { rolloutAlgorithms } from '../evaluation/model/names.ts'

/** Parts of many responses. */

export const instant = z.string().meta({ format: 'date-time' })
export const version = z.string().describe('The ETag of the flag or segment. Later versions sort after earlier ones')

export const problem = z
  .object({
    status: z.int(),
    title: z.string(),
    detail: z.string(),
    code: z.enum(Object.keys(errorCatalogue) as [keyof typeof errorCatalogue]),
    summary: z.string().optional().describe('`detail` without its advice about routes, parameters and headers'),
    flagKey: z.string().optional().describe('The missing flag. Only in FLAG_NOT_FOUND'),
    errors: z
      .array(z.object({ path: z.string(), message: z.string(), cause: z.looseObject({ code: z.string() }).optional() }))
      .optional(),
    progress: z
      .object({ received: z.int(), expected: z.int() })
      .optional()
      .describe('Records that a node has received, and that it needs until it is ready. Only in NOT_READY'),
    requestId: z.string().optional(),
  })
  .meta({ id: 'Problem', description: 'RFC 9457' })

export const warnings = z
  .array(
    z.object({
      code: z.string(),
      path: z.string(),
      message: z.string(),
      dependent: z.string().optional().describe('The flag that must change too, such as `flags.checkout`'),
      algorithm: z.enum(rolloutAlgorithms).optional().describe('The algorithm that a percentage needs'),
    }),
  )
  .optional()
  .describe('Probable mistakes in a stored definition. Only in responses to writes')
