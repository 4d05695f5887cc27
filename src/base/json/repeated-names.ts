import { jsonDepthMax } from '../limits.ts'
import { lineAt } from './find-likely-cause.ts'
import { endOfString, isEscaped, valueAfter } from './json-strings.ts'

/** An object in JSON whose members are being read. */
interface OpenObject {
  /** The text of each value by name. */
  readonly values: Map<string, string>
  /** The name whose value is being read, and the position of both. */
  member?: { readonly name: string; readonly at: number; readonly valueAt: number }
}

/**
 * Returns a warning if an object in valid JSON has a name twice with different values, because `JSON.parse` ignores all
 * but the last one. `value` is the result of `JSON.parse`, which has as many properties as the text has names if none
 * repeats.
 */
export function repeatedNameWarning(text: string, value: unknown): string | undefined {
  if (countNames(text) === countProperties(value, jsonDepthMax)) return undefined
  /** The objects around the current position, and undefined for each list. */
  const open: (OpenObject | undefined)[] = []
  for (let at = 0; at < text.length; at++) {
    const character = text[at]
    const object = open.at(-1)
    if (character === ',' || character === '}') {
      const repeated = object && endMember(text, at, object)
      if (repeated !== undefined) return repeated
    }
    if (character === '{' || character === '[') open.push(character === '{' ? { values: new Map() } : undefined)
    else if (character === '}' || character === ']') open.pop()
    else if (character === '"') {
      const end = endOfString(text, at)
      const valueAt = object ? valueAfter(text, end) : undefined
      if (object && valueAt !== undefined) object.member = { name: text.slice(at, end), at, valueAt }
      at = end - 1
    }
  }
  return undefined
}

/** Notes the value that ends here. Returns a warning if the object has its name with another one. */
function endMember(text: string, end: number, { values, member }: OpenObject): string | undefined {
  if (!member) return undefined
  const { name: quoted, at, valueAt } = member
  const name = quoted.includes('\\') ? (JSON.parse(quoted) as string) : quoted.slice(1, -1)
  const value = text.slice(valueAt, end).trim()
  const earlier = values.get(name)
  values.set(name, value)
  if (earlier === undefined || earlier === value) return undefined
  return `line ${lineAt(text, at)} repeats the name ${quoted} with another value, which replaces the first one`
}

/** Counts the colons after a closing quote. */
function countNames(text: string): number {
  let count = 0
  for (let colon = text.indexOf(':'); colon !== -1; colon = text.indexOf(':', colon + 1)) {
    let before = colon - 1
    while (text.charCodeAt(before) <= 0x20) before--
    if (text[before] === '"' && !isEscaped(text, before)) count++
  }
  return count
}

/** Returns NaN for a value with more levels, because the recursion is limited. */
function countProperties(value: unknown, levels: number): number {
  if (typeof value !== 'object' || value === null) return 0
  if (levels < 0) return Number.NaN
  let count = 0
  if (Array.isArray(value)) for (const item of value) count += countProperties(item, levels - 1)
  else for (const name in value) count += 1 + countProperties((value as Record<string, unknown>)[name], levels - 1)
  return count
}
