import { isObject } from '../../base/is-object.ts'
import { parseList } from '../../base/text/list-text.ts'
import { parseNumber } from '../../base/text/number-text.ts'
import { UsageError } from '../../config/option-parser.ts'
import type { FlagType, Json } from '../../evaluation/model/model.ts'
import { flagDocumentSchema } from '../../evaluation/model/schema.ts'
import { parsePercentage } from '../../evaluation/model/values/percentage.ts'
import { parseJson, parsePlainValue, parseTyped } from '../../evaluation/model/values/typed-values.ts'

/**
 * Converts `path=value`, such as `environments.qa.enabled=true`, to a merge patch (RFC 7396). The property decides the
 * type of the value, and for variations the type of the flag. An empty value removes the property. If a property has
 * several values, as in `set KEY $DEFAULTS $OTHERS`, the last one counts. Throws UsageError.
 */
export function parsePatch(settings: readonly string[], type: FlagType, warn: Warn): Record<string, unknown> {
  const patch: Record<string, unknown> = {}
  for (const setting of settings) {
    const [path, text] = splitSetting(setting) ?? []
    if (path === undefined || text === undefined)
      throw new UsageError(`Expected a setting like owner=payments, not ${setting}.`)
    const names = path.split('.')
    const isVariation = names[0] === 'variations' && names.length === 2
    const isRemoved = text === '' || text === 'null'
    const value = isVariation
      ? () => parseVariationValue(path, text, { type, warn })
      : () => parsePropertyValue(names, text)
    if (put(patch, names, isRemoved ? null : value())) warn(multipleValues(path))
  }
  return patch
}

/** Receives warnings about probable mistakes. */
export type Warn = (message: string) => void

export function multipleValues(name: string): string {
  return `${name} has several values. The last one counts`
}

/** Splits `name=value`. Spaces around the `=` are trimmed if they appear on both sides. */
export function splitSetting(setting: string): [name: string, text: string] | undefined {
  const at = setting.indexOf('=')
  const name = setting.slice(0, at)
  const text = setting.slice(at + 1)
  if (at < 1 || name.trim() === '') return undefined
  return [name.trim(), name.endsWith(' ') ? text.trimStart() : text]
}

/** Sets a property of a patch. Returns true if it had a value. */
function put(patch: Record<string, unknown>, names: readonly string[], value: unknown): boolean {
  const last = names.at(-1) as string
  let at: unknown = patch
  for (const name of names.slice(0, -1)) {
    if (!isObject(at)) break
    if (!Object.hasOwn(at, name)) Object.defineProperty(at, name, { value: {}, enumerable: true, writable: true })
    at = at[name]
  }
  if (!isObject(at)) throw new UsageError(`${names.join('.')} is a part of a property that has another value.`)
  const hasValue = Object.hasOwn(at, last)
  Object.defineProperty(at, last, { value, enumerable: true, writable: true })
  return hasValue
}

/** Returns the first interpretation that the property accepts. If none fits, the node reports on the first one. */
function parsePropertyValue(names: readonly string[], text: string): unknown {
  if (/^rollout_?percentage$/i.test(names.at(-1) ?? '')) return parsePercentage(text) ?? text
  const json = parseTyped(text, 'json')
  const items = parseList(text)
  // One attribute can be named "userId,deviceId", but two are more likely.
  if (names.at(-1) === 'bucketBy' && typeof json === 'string' && items.length > 1) return items
  const readings = [
    typeof json === 'number' ? parsePlainValue(text) : json,
    text,
    parseNumber(text),
    parseTyped(text, 'boolean'),
    items,
  ]
  const fits = (value: unknown) => {
    const patch: Record<string, unknown> = {}
    put(patch, names, value)
    return documentPart.safeParse(patch).success
  }
  return readings.find((value) => value !== undefined && fits(value)) ?? readings[0]
}

const documentPart = flagDocumentSchema.partial()

interface Typing {
  readonly type: FlagType
  readonly warn: Warn
}

/**
 * Parses a variation's value, treating invalid JSON as a string. Throws UsageError if it does not fit the flag's type.
 */
export function parseVariationValue(name: string, text: string, { type, warn }: Typing): Json {
  if (type === 'json' && /^\s*[[{]/.test(text) && parseJson(text) === undefined)
    warn(`${name} is the text ${text}, which is not JSON. Enclose JSON in single quotes`)
  const value = parseTyped(text, type)
  if (value !== undefined) return value
  throw new UsageError(`${name} must be a ${type}, not "${text}".`)
}
