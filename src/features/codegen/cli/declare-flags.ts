import { isObject } from '../../../base/is-object.ts'

export interface DeclaredFlag {
  readonly key: string
  readonly variations: Readonly<Record<string, unknown>>
  /** A JSON Schema. */
  readonly schema?: unknown
}

const head = `// Written by \`flags-mesh types\`: run it again where flags have changed.
// FlagsClient<Flags> knows these keys, the types of their values, and the names of their variations.

export interface Flags {
`

/** Generates the declaration file for `FlagsClient<Flags>`. The output is deterministic. */
export function declareFlags(flags: readonly DeclaredFlag[]): string {
  const sorted = [...flags].sort((one, other) => (one.key < other.key ? -1 : 1))
  return `${head}${sorted.map(declareFlag).join('')}}\n`
}

function declareFlag({ key, variations, schema }: DeclaredFlag): string {
  const names = Object.keys(variations).map((name) => JSON.stringify(name))
  const value = schema === undefined ? formatUnion(Object.values(variations).map(inferType)) : typeOfSchema(schema)
  return `  ${JSON.stringify(key)}: { value: ${value}; variation: ${formatUnion(names)} }\n`
}

const plainTypes: Readonly<Record<string, string>> = { integer: 'number', array: 'Array<unknown>', object: 'object' }

/** Converts a JSON Schema. A part without an equivalent becomes `unknown`. */
function typeOfSchema(schema: unknown): string {
  if (!isObject(schema)) return 'unknown'
  const { type, properties, items, required = [], additionalProperties } = schema
  const alternatives = schema.anyOf ?? schema.oneOf
  if ('const' in schema) return JSON.stringify(schema.const)
  if (Array.isArray(schema.enum)) return formatUnion(schema.enum.map((one) => JSON.stringify(one)))
  if (Array.isArray(alternatives)) return formatUnion(alternatives.map(typeOfSchema))
  if (Array.isArray(type)) return formatUnion(type.map((one) => typeOfSchema({ ...schema, type: one })))
  if (type === 'array' && items !== undefined) return `Array<${typeOfSchema(items)}>`
  if (type === 'object' && isObject(properties)) {
    const isRequired = (name: string) => Array.isArray(required) && required.includes(name)
    const declared = Object.entries(properties).map(
      ([name, one]) => `${JSON.stringify(name)}${isRequired(name) ? '' : '?'}: ${typeOfSchema(one)}`,
    )
    return declared.length === 0 ? 'object' : `{ ${declared.sort().join('; ')} }`
  }
  if (type === 'object' && isObject(additionalProperties))
    return `Record<string, ${typeOfSchema(additionalProperties)}>`
  return typeof type === 'string' ? (plainTypes[type] ?? type) : 'unknown'
}

/** Returns a general type such as `number`, so that a new value of the same type changes nothing. */
function inferType(value: unknown): string {
  if (value === null) return 'null'
  if (Array.isArray(value)) return `Array<${formatUnion(value.map(inferType))}>`
  if (typeof value !== 'object') return typeof value
  const properties = Object.entries(value).map(([name, item]) => `${JSON.stringify(name)}: ${inferType(item)}`)
  return properties.length === 0 ? 'object' : `{ ${properties.sort().join('; ')} }`
}

function formatUnion(types: readonly string[]): string {
  return types.length === 0 ? 'never' : [...new Set(types)].sort().join(' | ')
}
