import type { FastifySchemaCompiler } from 'fastify'
import type { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { toShapeIssues, withKnownNames } from '../../evaluation/model/values/to-shape-issues.ts'

/** Prefixes for the paths of faults, by part of the request. */
const prefixes: Readonly<Record<string, string>> = {
  body: '',
  querystring: 'query',
  params: 'path',
  headers: 'headers',
}

/** Validates requests against their route's Zod schemas. Invalid ones are MALFORMED, with the path of each issue. */
export const zodValidator: FastifySchemaCompiler<z.ZodType> = ({ schema, httpPart }) => {
  const prefix = prefixes[httpPart ?? 'body'] ?? ''
  return (data) => {
    const result = schema.safeParse(data, withKnownNames)
    return result.success ? { value: result.data } : { error: malformed(result.error, prefix) }
  }
}

/** Parses `data` with a schema, or throws MALFORMED. `path` says where `data` is in the request. */
export function parseOrThrow<S extends z.ZodType>(schema: S, data: unknown, path = ''): z.infer<S> {
  const result = schema.safeParse(data, withKnownNames)
  if (!result.success) throw malformed(result.error, path)
  return result.data
}

function malformed(error: z.ZodError, prefix: string): FlagsError {
  const faults = toShapeIssues(error).map(({ path, message }) => ({ path: below(prefix, path), message }))
  const [first] = faults
  return new FlagsError('MALFORMED', `${first?.path || 'The body'}: ${first?.message ?? 'has the wrong shape'}.`, {
    faults,
  })
}

function below(prefix: string, path: string): string {
  return prefix === '' || path === '' || path.startsWith('[') ? prefix + path : `${prefix}.${path}`
}
