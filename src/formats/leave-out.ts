import { FlagsError, type InputIssue } from '../base/errors.ts'
import { isObject } from '../base/is-object.ts'

/** Lists and maps of a vendor document whose items can be left out one by one. */
const containers: ReadonlySet<string> = new Set(['flags', 'features', 'items'])

interface LeftOut<Result> {
  readonly result: Result
  /** Why items were left out. */
  readonly skipped: readonly InputIssue[]
  /** The keys of the items that were left out. */
  readonly keys: readonly string[]
  /** Maps a path in the parsed result to its path in the submitted document. */
  readonly toOriginalPath: (path: string) => string
}

/**
 * Reads a document, skipping malformed flags. `read` must throw FlagsError with the path of each issue. Issues outside
 * of flags are rethrown. `isMap` is true if the document itself is the map of flags.
 */
export function withoutMalformed<Result>(
  body: unknown,
  read: (body: unknown) => Result,
  isMap: boolean,
): LeftOut<Result> {
  try {
    return { result: read(body), skipped: [], keys: [], toOriginalPath: (path) => path }
  } catch (error) {
    if (!(error instanceof FlagsError) || error.faults.length === 0) throw error
    const items = error.faults.map(({ path }) => itemAt(splitPath(path), isMap))
    const left = items.reduce<unknown>((rest, item) => {
      if (!item) throw error
      return without(rest, item)
    }, structuredClone(body))
    // Reading finds issues in the shape only after all issues in the JSON are gone.
    const rest = withoutMalformed(compact(left), read, isMap)
    const toOriginalPath = (path: string) => placeBefore(path, left, isMap)
    return {
      result: rest.result,
      keys: [...new Set(items.flatMap((item) => keyAt(body, item))), ...rest.keys],
      skipped: [...error.faults, ...rest.skipped.map((issue) => ({ ...issue, path: toOriginalPath(issue.path) }))],
      toOriginalPath: (path) => toOriginalPath(rest.toOriginalPath(path)),
    }
  }
}

type Steps = readonly (string | number)[]

/** Returns the key of an item: its name in a map, or the property that names it in a list. */
function keyAt(body: unknown, steps: Steps = []): string[] {
  const name = steps.at(-1)
  if (typeof name === 'string') return [name]
  const item = steps.reduce<unknown>((at, step) => (at as Record<string | number, unknown>)?.[step], body)
  const { name: named, key = named } = isObject(item) ? item : {}
  return typeof key === 'string' ? [key] : []
}

/** Splits a path from `joinPath` into property names and list indexes. */
export function splitPath(path: string): Steps {
  const steps: (string | number)[] = []
  for (let rest = path; ; ) {
    // Anchored, so that each character is read once.
    const [step, place, quoted, name] = /^(?:\[(\d{1,9})\]|\[("(?:[^"\\]|\\.)*")\]|\.?([^.[\]]+))/.exec(rest) ?? []
    if (step === undefined) return steps
    if (place !== undefined) steps.push(Number(place))
    else steps.push(quoted === undefined ? (name ?? '') : (JSON.parse(quoted) as string))
    rest = rest.slice(step.length)
  }
}

/** The path of the flag in which an issue stands. */
function itemAt(steps: Steps, isMap: boolean): Steps | undefined {
  const depth = isMap ? 0 : steps.findIndex((step) => containers.has(String(step))) + 1
  return (depth > 0 || isMap) && steps.length > depth ? steps.slice(0, depth + 1) : undefined
}

/** Takes the item out; in a list its place stays empty until `compact`. */
function without(body: unknown, steps: Steps): unknown {
  const [step, ...rest] = steps
  const holder = body as Record<string | number, unknown>
  if (step === undefined || typeof body !== 'object' || body === null) return body
  if (rest.length > 0) without(holder[step], rest)
  else delete holder[step]
  return body
}

/** Closes the gaps in lists. */
function compact(value: unknown): unknown {
  if (Array.isArray(value)) return value.filter(() => true).map(compact)
  if (!isObject(value)) return value
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, compact(member)]))
}

function placeBefore(path: string, left: unknown, isMap: boolean): string {
  const item = itemAt(splitPath(path), isMap)
  const place = item?.at(-1)
  const list = item?.slice(0, -1).reduce<unknown>((at, step) => (at as Record<string | number, unknown>)[step], left)
  if (typeof place !== 'number' || !Array.isArray(list)) return path
  // A list with gaps has the keys of what is left.
  return path.replace(`[${place}]`, `[${Object.keys(list)[place]}]`)
}
