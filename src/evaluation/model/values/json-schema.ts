import { z } from 'zod'
import type { InputIssue } from '../../../base/errors.ts'
import { isObject } from '../../../base/is-object.ts'
import type { Json } from '../model.ts'
import { canonicalJson } from './canonical-json.ts'
import { sameJson } from './same-json.ts'
import { joinPath } from './well-formed.ts'

const types = z.enum(['string', 'number', 'integer', 'boolean', 'null', 'object', 'array'])
const anyJson = z.unknown() as z.ZodType<Json>
const count = z.int().min(0).optional()
const limit = z.number().optional()

const plainKeywords = z.object({
  type: z.union([types, z.array(types)]).optional(),
  enum: z.array(anyJson).optional(),
  const: anyJson.optional(),
  minimum: limit,
  maximum: limit,
  exclusiveMinimum: limit,
  exclusiveMaximum: limit,
  multipleOf: z.number().positive().optional(),
  minLength: count,
  maxLength: count,
  minItems: count,
  maxItems: count,
  minProperties: count,
  maxProperties: count,
  uniqueItems: z.boolean().optional(),
  required: z.array(z.string()).optional(),
  format: z.string().optional(),
})

/** The keywords with other schemas. */
interface Nested {
  readonly not?: JsonSchema | undefined
  readonly anyOf?: readonly JsonSchema[] | undefined
  readonly oneOf?: readonly JsonSchema[] | undefined
  readonly allOf?: readonly JsonSchema[] | undefined
  readonly properties?: Readonly<Record<string, JsonSchema>> | undefined
  readonly additionalProperties?: JsonSchema | undefined
  readonly propertyNames?: JsonSchema | undefined
  readonly items?: JsonSchema | undefined
  readonly prefixItems?: readonly JsonSchema[] | undefined
  readonly contains?: JsonSchema | undefined
}
type Keywords = z.infer<typeof plainKeywords> & Nested
export type JsonSchema = boolean | Keywords

/** References and patterns can take exponential time. The others are rare. */
const unsupported = [
  ...['$ref', '$dynamicRef', 'pattern', 'patternProperties', 'if', 'dependentRequired', 'dependentSchemas'],
  ...['unevaluatedItems', 'unevaluatedProperties', 'minContains', 'maxContains'],
]

/** The supported part of JSON Schema. Unknown keywords have no effect. */
export const jsonSchemaSchema = z.unknown().check(({ value, issues }) => {
  // A union would report the issues of only one alternative.
  const { error } = typeof value === 'boolean' ? {} : keywords.safeParse(value)
  issues.push(...(error?.issues ?? []).map((issue) => ({ ...issue, input: value }) as z.core.$ZodRawIssue))
}) as z.ZodType<JsonSchema>
const one = jsonSchemaSchema.optional()
const several = z.array(jsonSchemaSchema).optional()
const keywords = plainKeywords.extend({
  not: one,
  anyOf: several,
  oneOf: several,
  allOf: several,
  properties: z.record(z.string(), jsonSchemaSchema).optional(),
  additionalProperties: one,
  propertyNames: one,
  items: one,
  prefixItems: several,
  contains: one,
  ...Object.fromEntries(unsupported.map((name) => [name, z.undefined('is not supported').optional()])),
})

/** Returns where a value violates its schema. Each part of the schema reads each part of the value at most once. */
export function findSchemaViolations(schema: JsonSchema, value: Json, path: string): InputIssue[] {
  if (typeof schema === 'boolean') return schema ? [] : [{ path, message: 'is not allowed' }]
  const { anyOf, oneOf, allOf = [], not } = schema
  const message = scalarIssue(schema, value)
  if (message !== undefined) return [{ path, message }]
  const ofNumber = typeof value === 'number' && numberIssue(schema, value)
  if (ofNumber) return [{ path, ...ofNumber }]
  return [
    ...allOf.flatMap((other) => findSchemaViolations(other, value, path)),
    ...(anyOf ? choiceIssues(anyOf, value, path) : []),
    ...(oneOf ? choiceIssues(oneOf, value, path, true) : []),
    ...(not !== undefined && findSchemaViolations(not, value, path).length === 0
      ? [{ path, message: 'is excluded' }]
      : []),
    ...(Array.isArray(value) ? itemIssues(schema, value, path) : []),
    ...(isObject(value) ? propertyIssues(schema, value as Readonly<Record<string, Json>>, path) : []),
  ]
}

/** Returns the issues of the closest alternative. */
function choiceIssues(schemas: readonly JsonSchema[], value: Json, path: string, isExclusive = false): InputIssue[] {
  const found = schemas.map((schema) => findSchemaViolations(schema, value, path)).sort((a, b) => a.length - b.length)
  const [closest = [{ path, message: 'is not allowed' }], next = []] = found
  if (closest.length > 0 || !isExclusive || found.length < 2 || next.length > 0) return closest
  return [{ path, message: 'matches several alternatives, of which only one is allowed' }]
}

function scalarIssue(schema: Keywords, value: Json): string | undefined {
  const { type, format } = schema
  const kinds = type === undefined ? undefined : [type].flat()
  if (kinds && !kinds.some((kind) => isOfType(value, kind))) return `must be of the type ${kinds.join(' or ')}`
  const allowed = schema.const === undefined ? schema.enum : [schema.const]
  if (allowed && !allowed.some((one) => sameJson(one, value)))
    return `must be ${allowed.map((one) => JSON.stringify(one)).join(' or ')}`.slice(0, 200)
  if (typeof value !== 'string') return undefined
  const known = format === undefined ? undefined : z.fromJSONSchema({ type: 'string', format })
  if (known && !known.safeParse(value).success) return `must have the format ${format}`
  return countIssue([...value].length, [schema.minLength, schema.maxLength], 'characters')
}

function isOfType(value: Json, type: z.infer<typeof types>): boolean {
  if (type === 'integer') return Number.isInteger(value)
  if (type === 'array') return Array.isArray(value)
  if (type === 'null') return value === null
  return type === 'object' ? isObject(value) : typeof value === type
}

function numberIssue(schema: Keywords, value: number): Omit<InputIssue, 'path'> | undefined {
  const { minimum, maximum, exclusiveMinimum, exclusiveMaximum, multipleOf } = schema
  if (minimum !== undefined && value < minimum)
    return { message: `must be at least ${minimum}`, cause: { code: 'TOO_LOW', limit: minimum } }
  if (maximum !== undefined && value > maximum)
    return { message: `must be at most ${maximum}`, cause: { code: 'TOO_HIGH', limit: maximum } }
  if (exclusiveMinimum !== undefined && value <= exclusiveMinimum)
    return { message: `must be more than ${exclusiveMinimum}` }
  if (exclusiveMaximum !== undefined && value >= exclusiveMaximum)
    return { message: `must be less than ${exclusiveMaximum}` }
  // Without rounding errors: 0.3 is a multiple of 0.1.
  const isMultiple = multipleOf === undefined || Number.isInteger(Number((value / multipleOf).toPrecision(15)))
  return isMultiple ? undefined : { message: `must be a multiple of ${multipleOf}` }
}

function countIssue(size: number, [min = 0, max = size]: readonly (number | undefined)[], what: string) {
  if (size < min) return `must have at least ${min} ${what}`
  return size > max ? `must have at most ${max} ${what}` : undefined
}

function itemIssues(schema: Keywords, value: readonly Json[], path: string): InputIssue[] {
  const { items = true, prefixItems = [], contains, uniqueItems, minItems, maxItems } = schema
  const isWithout =
    contains !== undefined && value.every((item) => findSchemaViolations(contains, item, path).length > 0)
  const hasRepeated = uniqueItems === true && new Set(value.map(canonicalJson)).size < value.length
  const message =
    countIssue(value.length, [minItems, maxItems], 'items') ??
    (isWithout ? 'lacks a required item' : hasRepeated ? 'has an item twice' : undefined)
  if (message !== undefined) return [{ path, message }]
  return value.flatMap((item, index) => findSchemaViolations(prefixItems[index] ?? items, item, `${path}[${index}]`))
}

function propertyIssues(schema: Keywords, value: Readonly<Record<string, Json>>, path: string): InputIssue[] {
  const { properties = {}, additionalProperties = true, propertyNames = true, required = [] } = schema
  const names = Object.keys(value)
  const message = countIssue(names.length, [schema.minProperties, schema.maxProperties], 'properties')
  const missing = required.filter((name) => !Object.hasOwn(value, name))
  return [
    ...(message === undefined ? [] : [{ path, message }]),
    ...missing.map((name) => ({ path: joinPath(path, name), message: 'is required' })),
    ...names.flatMap((name) => {
      const at = joinPath(path, name)
      const own = Object.hasOwn(properties, name) ? properties[name] : undefined
      return [
        ...findSchemaViolations(propertyNames, name, at),
        ...findSchemaViolations(own ?? additionalProperties, value[name] as Json, at),
      ]
    }),
  ]
}
