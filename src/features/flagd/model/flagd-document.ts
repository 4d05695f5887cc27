import { z } from 'zod'
import type { InputIssue } from '../../../base/errors.ts'
import { flagBytesMax, referenceDepthMax } from '../../../base/limits.ts'
import type { Json } from '../../../evaluation/model/model.ts'
import { joinPath } from '../../../evaluation/model/values/well-formed.ts'
import { vendorMetadata, vendorText } from '../../../formats/metadata.ts'

const json = z.unknown() as z.ZodType<unknown> as z.ZodType<Json>

/** The properties that flagd reads (https://flagd.dev/schema/v0/flags.json). Others are ignored, as in flagd. */
const flagdFlag = z.object({
  state: z.enum(['ENABLED', 'DISABLED']),
  description: vendorText.nullish(),
  variants: z.record(z.string(), json),
  defaultVariant: vendorText.nullish(),
  targeting: json.optional(),
  metadata: vendorMetadata.optional(),
})

export const flagdDocument = z.object({
  flags: z.record(z.string(), flagdFlag),
  $evaluators: z.record(z.string(), json).nullish(),
  metadata: vendorMetadata.optional(),
})

export type FlagdFlag = z.infer<typeof flagdFlag>
export type FlagdDocument = z.infer<typeof flagdDocument>

/**
 * Replaces each `{"$ref": "name"}` with the evaluator of that name. Rejects circular references and results larger than
 * a flag.
 */
export function resolveReferences(
  expression: Json,
  evaluators: Readonly<Record<string, Json>>,
  path: string,
  issues: InputIssue[],
): Json {
  let room = flagBytesMax
  const wrong = new Map<string, InputIssue>()

  function resolve(part: Json, at: string, depth: number): Json {
    // Without references, the size of the document limits the expression.
    if (depth > 0) room--
    if (room < 0 || typeof part !== 'object' || part === null) return part
    if (Array.isArray(part)) return part.map((item, index) => resolve(item, `${at}[${index}]`, depth))
    const { $ref, ...others } = part
    if (typeof $ref === 'string' && Object.keys(others).length === 0) return follow($ref, at, depth + 1)
    return Object.fromEntries(
      Object.entries(part).map(([name, inner]) => [name, resolve(inner, joinPath(at, name), depth)]),
    )
  }

  function follow(name: string, at: string, depth: number): Json {
    const known = Object.hasOwn(evaluators, name) ? evaluators[name] : undefined
    if (known !== undefined && depth <= referenceDepthMax) return resolve(known, joinPath('$evaluators', name), depth)
    const why = known === undefined ? 'which does not exist' : 'whose evaluators are circular or nested too deeply'
    // Reports each name once, because a faulty evaluator can be used in many places.
    if (!wrong.has(name)) wrong.set(name, { path: at, message: `names the evaluator "${name}", ${why}` })
    return null
  }

  const resolved = resolve(expression, path, 0)
  if (room < 0) wrong.set('', { path, message: 'becomes too large once its evaluators are expanded' })
  issues.push(...wrong.values())
  return resolved
}
