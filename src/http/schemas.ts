import { z } from 'zod'
import { FlagsError } from '../base/errors.ts'
import { keyCharactersMax, keyNameCharactersMax, pageFlagsMax, reasonCharactersMax } from '../base/limits.ts'
import { withOffsetColon } from '../base/offset-colon.ts'
import { allNamespaces } from '../base/register-keys.ts'
import { pathSegmentCharactersMax } from './transport/limits.ts'

/** The key of a segment, namespace or environment. Flags allow more: see `flagKeySchema`. */
export const key = z
  .string()
  .regex(/^[A-Za-z0-9._\-/:]+$/, 'must be letters, digits, and . _ - / :')
  .max(keyCharactersMax, `must have at most ${keyCharactersMax} characters`)

export const namespace = key.default('default').describe('The namespace of the flags')
/** For settings of an environment. See `namespaceOfSetting`. */
export const namespaceOrAll = key.optional().describe('Default: all after `POST /init`, and otherwise `default`')
export const environment = key.default('default').describe('The environment')

/** A time in RFC 3339. */
export const timeWithZone = z
  .string()
  .meta({ format: 'date-time' })
  .transform(withOffsetColon)
  .pipe(z.iso.datetime({ offset: true }))

/** An RFC 3339 time, converted to epoch milliseconds. An unencoded `+` in a URL arrives as a space. */
export const instant = z
  .string()
  .meta({ format: 'date-time' })
  .transform((text) => text.replace(/ (?=\d\d:?\d\d$)/, '+'))
  .pipe(timeWithZone)
  .transform((text) => Date.parse(text))

/** The reason for a change, for the history. */
export const reason = z.string().max(reasonCharactersMax).optional()

/** A boolean query parameter. The default is false. */
export const trueOrFalse = z
  .enum(['true', 'false'])
  .default('false')
  .transform((text) => text === 'true')

/** The subject. A number becomes its digits, as `String` writes them. */
export const subject = z.union([z.string(), z.number().transform(String)], 'must be a string or a number')

/** An evaluation context as JSON. Its size is checked by `checkContext`. */
export const context = z.looseObject({ targetingKey: subject.optional() })

/** Path parameters with a key. Any string is accepted, and an invalid key is simply not found. */
export const keyParams = z.object({ key: z.string() })

/** Returns the rest of a path as a key, with the length limit of a path parameter. Throws MALFORMED. */
export function readKeyWithSlash(rest: string): string {
  if (rest.length > pathSegmentCharactersMax) throw new FlagsError('MALFORMED', 'The path is longer than any key.')
  return rest
}

/** Query parameters for pagination. */
export const pageFields = {
  prefix: z.string().optional().describe('Only keys with this prefix'),
  limit: z.coerce.number().int().min(1).max(pageFlagsMax).optional(),
  cursor: z.string().optional().describe('The nextCursor from the previous page'),
}

export const ackFields = {
  ack: z
    .enum(['one', 'majority', 'all', 'none'])
    .optional()
    .describe(
      'By default, the response waits until the live nodes serve the change. `one`, `majority` and `all` also wait for their disks. `none` waits for no other node',
    ),
  timeoutMs: z.coerce
    .number()
    .int()
    .min(0)
    .max(60_000)
    .optional()
    .describe('Maximum milliseconds to wait until other nodes serve the change (2,000) and have stored it (500)'),
}

/** Query parameters of writes that can change protected environments. */
export const approvalFields = {
  propose: trueOrFalse.describe('If the change requires approval, store it as a proposal and return 202'),
  emergency: trueOrFalse.describe(
    'Change protected environments without approval. Requires the role admin and a reason',
  ),
}

/** Query parameters of a write. */
export const writeQuery = z.strictObject({
  namespace,
  ...ackFields,
  ...approvalFields,
  reason: reason.describe('The reason, for the history'),
})
export type WriteQuery = z.infer<typeof writeQuery>

export const impact = trueOrFalse.describe('Add `impact` to the response, which says who gets a different result')
export const previewFields = {
  dryRun: trueOrFalse.describe('Check the change and report on it, but store nothing'),
  impact,
}
/** Query parameters of a write to flags or segments. */
export const editQuery = writeQuery.extend(previewFields)

export const scopeFields = { namespace, environment }
/** Query parameters of a read that depends on the environment. */
export const scopeQuery = z.strictObject(scopeFields)

/** Query parameters of a GET evaluation. Only used for the OpenAPI document, since `contextFromQuery` parses them. */
export const contextQuery = z
  .object({ ...scopeFields, user_id: subject.optional(), default: z.string().optional() })
  .partial()
  .describe('All other parameters are context attributes')

export const privately = trueOrFalse.describe(
  'Replace user ids in segments and overrides by salted hashes, and omit all data that evaluations do not need. Always true for browser keys',
)

export const explainFlag = trueOrFalse.describe('Include the evaluation steps')

/** A single-line name or value. Surrounding whitespace usually comes from pasting. */
export const line = z
  .string()
  .regex(/^\P{Cc}+$/u, 'must be text without control characters')
  .meta({ pattern: '^[^\\u0000-\\u001f\\u007f-\\u009f]+$' })
  .max(keyNameCharactersMax)
  .trim()
  .refine((text) => text !== '', 'must not be blank')

/** For changes that reach every team only on request. */
export const namespaceOrWildcard = z
  .union([key, z.literal(allNamespaces)])
  .optional()
  .describe('* for all. Default: what all namespaces share, or else default')

/** The query parameter that makes a segment route act on an override. */
export const overrideFields = { environment: key.optional().describe("Use this environment's override of the segment") }
