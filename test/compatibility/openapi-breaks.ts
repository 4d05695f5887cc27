/** The parts of an OpenAPI 3.1 document that are compared. */
export interface OpenApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>
}

interface Operation {
  readonly parameters?: readonly Parameter[]
  readonly requestBody?: { readonly required?: boolean; readonly content?: Content }
  readonly responses?: Readonly<Record<string, { readonly headers?: object; readonly content?: Content }>>
}

interface Parameter {
  readonly $ref?: string
  readonly name: string
  readonly in: string
  readonly required?: boolean
  readonly schema: Schema
}

type Content = Readonly<Record<string, { readonly schema?: Schema }>>

interface Schema {
  readonly $ref?: string
  readonly type?: string | readonly string[]
  readonly const?: unknown
  readonly enum?: readonly unknown[]
  readonly anyOf?: readonly Schema[]
  readonly oneOf?: readonly Schema[]
  readonly properties?: Readonly<Record<string, Schema>>
  readonly required?: readonly string[]
  readonly additionalProperties?: boolean | Schema
  readonly items?: Schema
  readonly [bound: string]: unknown
}

/** Limits that a later release may raise, and those that it may lower. */
const upperBounds = ['maximum', 'exclusiveMaximum', 'maxLength', 'maxItems', 'maxProperties']
const lowerBounds = ['minimum', 'exclusiveMinimum', 'minLength', 'minItems', 'minProperties']

/**
 * Describes what a program of the earlier release can send or read and the later one no longer supports. The later
 * release must accept every earlier request, and its responses must contain every earlier field with the same type.
 * Patterns are not compared.
 */
export function openApiBreaks(earlier: OpenApiDocument, later: OpenApiDocument): string[] {
  const breaks = Object.entries(earlier.paths).flatMap(([path, operations]) =>
    Object.entries(operations).flatMap(([method, operation]) => {
      const name = `${method.toUpperCase()} ${path}`
      const current = later.paths[path]?.[method]
      return current ? new Comparison(earlier, later, name).of(operation, current) : [`${name} is gone`]
    }),
  )
  return [...new Set(breaks)]
}

/** Compares one operation. */
class Comparison {
  readonly #earlier: OpenApiDocument
  readonly #later: OpenApiDocument
  readonly #name: string

  constructor(earlier: OpenApiDocument, later: OpenApiDocument, name: string) {
    this.#earlier = earlier
    this.#later = later
    this.#name = name
  }

  of(was: Operation, is: Operation): string[] {
    const body = `${this.#name} body`
    const breaks = this.#parameterBreaks(was.parameters ?? [], is.parameters ?? [])
    if (is.requestBody?.required && !was.requestBody?.required) breaks.push(`${body} is now required`)
    breaks.push(...this.#contentBreaks(was.requestBody?.content, is.requestBody?.content, true, body))
    for (const [status, response] of Object.entries(was.responses ?? {})) {
      const at = `${this.#name} ${status}`
      const current = is.responses?.[status]
      if (!current) {
        breaks.push(`${at} is gone`)
        continue
      }
      const headers = new Set(Object.keys(current.headers ?? {}).map((header) => header.toLowerCase()))
      for (const header of Object.keys(response.headers ?? {}))
        if (!headers.has(header.toLowerCase())) breaks.push(`${at} header ${header} is gone`)
      breaks.push(...this.#contentBreaks(response.content, current.content, false, at))
    }
    return breaks
  }

  #parameterBreaks(was: readonly Parameter[], is: readonly Parameter[]): string[] {
    const before = was.map((parameter) => resolve(this.#earlier, parameter))
    const after = is.map((parameter) => resolve(this.#later, parameter))
    const find = (list: readonly Parameter[], wanted: Parameter) =>
      list.find((parameter) => parameter.name === wanted.name && parameter.in === wanted.in)
    const at = (parameter: Parameter) => `${this.#name} ${parameter.in} ${parameter.name}`
    const breaks = before.flatMap((parameter) => {
      const current = find(after, parameter)
      return current
        ? this.#schemaBreaks(parameter.schema, current.schema, true, at(parameter))
        : [`${at(parameter)} is gone`]
    })
    for (const parameter of after)
      if (parameter.required && !find(before, parameter)?.required) breaks.push(`${at(parameter)} is now required`)
    return breaks
  }

  #contentBreaks(was: Content = {}, is: Content = {}, isSent: boolean, at: string): string[] {
    return Object.entries(was).flatMap(([type, { schema }]) =>
      is[type] ? this.#schemaBreaks(schema, is[type].schema, isSent, at) : [`${at} no longer supports ${type}`],
    )
  }

  /**
   * Each alternative of the earlier schema must fit one of the later. `isSent` is true for what a program sends. `seen`
   * ends the recursion of schemas.
   */
  #schemaBreaks(
    was: Schema = {},
    is: Schema = {},
    isSent: boolean,
    at: string,
    seen: readonly string[] = [],
  ): string[] {
    const pair = `${was.$ref}>${is.$ref}`
    if (was.$ref && seen.includes(pair)) return []
    const passed = was.$ref ? [...seen, pair] : seen
    const alternatives = alternativesOf(this.#later, is)
    return alternativesOf(this.#earlier, was).flatMap((one) => {
      const tries = alternatives.map((other) => this.#alternativeBreaks(one, other, isSent, at, passed))
      return tries.sort((a, b) => a.length - b.length)[0] ?? [`${at} is gone`]
    })
  }

  #alternativeBreaks(was: Schema, is: Schema, isSent: boolean, at: string, seen: readonly string[]): string[] {
    const typeBreak = typeBreaks(was, is, isSent, at)
    if (typeBreak.length > 0) return typeBreak
    const breaks = [...valueBreaks(was, is, isSent, at), ...(isSent ? boundBreaks(was, is, at) : [])]
    for (const [name, schema] of Object.entries(was.properties ?? {})) {
      const current = is.properties?.[name]
      if (current) breaks.push(...this.#schemaBreaks(schema, current, isSent, `${at}.${name}`, seen))
      else if (!isSent || is.additionalProperties === false) breaks.push(`${at}.${name} is gone`)
    }
    breaks.push(...requirementBreaks(was, is, isSent, at))
    if (typeof was.additionalProperties === 'object') {
      const others = is.additionalProperties
      if (others === false) breaks.push(`${at}.* is gone`)
      else if (typeof others === 'object')
        breaks.push(...this.#schemaBreaks(was.additionalProperties, others, isSent, `${at}.*`, seen))
    }
    if (was.items && is.items) breaks.push(...this.#schemaBreaks(was.items, is.items, isSent, `${at}[]`, seen))
    return breaks
  }
}

function resolve<T extends { readonly $ref?: string }>(document: OpenApiDocument, reference: T): T {
  if (!reference.$ref) return reference
  const names = reference.$ref.slice('#/'.length).split('/')
  const unescaped = (name: string) => name.replaceAll('~1', '/').replaceAll('~0', '~')
  const found = names.reduce<unknown>((part, name) => (part as Record<string, unknown>)?.[unescaped(name)], document)
  return resolve(document, found as T)
}

function alternativesOf(document: OpenApiDocument, schema: Schema): Schema[] {
  const resolved = resolve(document, schema)
  const alternatives = resolved.anyOf ?? resolved.oneOf
  return alternatives ? alternatives.flatMap((alternative) => alternativesOf(document, alternative)) : [resolved]
}

/** Returns the JSON types that a schema allows, or undefined for all. */
function typesOf({ const: only, enum: values, type }: Schema): string[] | undefined {
  const listed = only === undefined ? values : [only]
  if (listed) return [...new Set(listed.map((value) => (value === null ? 'null' : typeof value)))]
  return type === undefined ? undefined : [type].flat()
}

function typeBreaks(was: Schema, is: Schema, isSent: boolean, at: string): string[] {
  const [before, after] = [typesOf(was), typesOf(is)]
  if (!before) return after && isSent && Object.keys(was).length === 0 ? [`${at} now accepts only ${after.join()}`] : []
  if (!after) return !isSent && Object.keys(is).length === 0 ? [`${at} had the type ${before.join()}`] : []
  const fits = (type: string) =>
    after.includes(type) ||
    (type === 'integer' && after.includes('number')) ||
    (!isSent && type === 'number' && after.includes('integer'))
  return before.every(fits) ? [] : [`${at} was ${before.join()} and is ${after.join()}`]
}

function valueBreaks(was: Schema, is: Schema, isSent: boolean, at: string): string[] {
  const [before, after] = [was, is].map(({ const: only, enum: values }) => (only === undefined ? values : [only]))
  if (!after) return []
  if (!before) return isSent ? [`${at} now accepts only ${after.join()}`] : []
  const gone = before.filter((value) => !after.includes(value))
  return gone.length > 0 ? [`${at} no longer has ${gone.join()}`] : []
}

function boundBreaks(was: Schema, is: Schema, at: string): string[] {
  const narrower = (name: string, sign: 1 | -1) => {
    const bound = is[name]
    return bound !== undefined && (was[name] === undefined || sign * (Number(bound) - Number(was[name])) < 0)
  }
  const changed = [
    ...upperBounds.filter((name) => narrower(name, 1)),
    ...lowerBounds.filter((name) => narrower(name, -1)),
  ]
  return changed.map((name) => `${at} ${name} was ${was[name] ?? 'none'} and is ${is[name]}`)
}

function requirementBreaks(was: Schema, is: Schema, isSent: boolean, at: string): string[] {
  const [before, after] = [new Set(was.required), new Set(is.required)]
  if (isSent) {
    const breaks = [...after].filter((name) => !before.has(name)).map((name) => `${at}.${name} is now required`)
    const wasOpen = was.type === 'object' && was.additionalProperties !== false && Object.keys(was).length > 1
    return wasOpen && is.additionalProperties === false ? [...breaks, `${at} accepted other fields`] : breaks
  }
  const optional = [...before].filter((name) => is.properties?.[name] && !after.has(name))
  return optional.map((name) => `${at}.${name} was always present`)
}
