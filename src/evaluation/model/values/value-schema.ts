import type { InputIssue } from '../../../base/errors.ts'
import type { FlagDefinition } from '../model.ts'
import { findSchemaViolations, jsonSchemaSchema } from './json-schema.ts'
import { toShapeIssues } from './to-shape-issues.ts'
import { joinPath } from './well-formed.ts'

/** Maximum product of the nested values of a schema and of a value: about 100 ms. */
const workMax = 1_000_000

/** Checks the variations of a flag against its JSON Schema. */
export function checkVariationValues({
  schema,
  variations,
}: Pick<FlagDefinition, 'schema' | 'variations'>): InputIssue[] {
  if (schema === undefined) return []
  const { data, error } = jsonSchemaSchema.safeParse(schema)
  if (data === undefined)
    return toShapeIssues(error).map(({ path, message }) => ({
      path: path === '' ? 'schema' : `schema.${path}`,
      message,
    }))
  const size = countValues(schema)
  return Object.entries(variations).flatMap(([name, value]) => {
    const path = joinPath('variations', name)
    if (size * countValues(value) > workMax) return [{ path, message: 'is too large to check with the schema' }]
    return findSchemaViolations(data, value, path)
  })
}

function countValues(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 1
  return Object.values(value).reduce((sum: number, inner) => sum + countValues(inner), 1)
}
