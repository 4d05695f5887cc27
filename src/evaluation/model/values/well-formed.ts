import type { InputIssue } from '../../../base/errors.ts'

/**
 * Finds JSON that must not be stored: infinite numbers, lone surrogates, the property `__proto__`, and nesting that
 * could overflow the stack. Returns the first issue, or undefined.
 */
export function findIllFormed(root: unknown, depthMax: number): InputIssue | undefined {
  return isWellFormed(root, depthMax) ? undefined : listIllFormedParts(root, depthMax).next().value
}

/** Yields all issues that `findIllFormed` can find. */
export function* listIllFormedParts(root: unknown, depthMax: number): Generator<InputIssue, undefined> {
  if (isWellFormed(root, depthMax)) return
  // Determines the path only after an issue was found, because this takes ten times as long.
  const pending: { value: unknown; path: string; depth: number }[] = [{ value: root, path: '', depth: 0 }]
  for (let next = pending.pop(); next; next = pending.pop()) {
    const { value, path, depth } = next
    const message = scalarIssue(value) ?? (depth > depthMax ? `nests deeper than ${depthMax} levels` : undefined)
    if (message !== undefined) yield { path, message }
    if (message !== undefined || typeof value !== 'object' || value === null) continue
    for (const name of Object.keys(value)) {
      const at = Array.isArray(value) ? `${path}[${name}]` : joinPath(path, name)
      if (name === '__proto__' || !name.isWellFormed()) yield { path: at, message: 'is not allowed as a property name' }
      else pending.push({ value: (value as Record<string, unknown>)[name], path: at, depth: depth + 1 })
    }
  }
}

/**
 * Returns a copy that fixes most of what `findIllFormed` reports. A lone surrogate becomes U+FFFD, as in UTF-8,
 * `__proto__` is dropped, and anything nested deeper than `levels` becomes null.
 */
export function repairJson(value: unknown, levels: number): unknown {
  if (typeof value === 'string') return value.toWellFormed()
  if (typeof value !== 'object' || value === null) return value
  if (levels < 1) return null
  if (Array.isArray(value)) return value.map((item) => repairJson(item, levels - 1))
  const entries = Object.entries(value).filter(([name]) => name !== '__proto__')
  return Object.fromEntries(entries.map(([name, own]) => [name.toWellFormed(), repairJson(own, levels - 1)]))
}

/** The recursion is limited by `levels`. */
function isWellFormed(value: unknown, levels: number): boolean {
  if (levels < 0) return false
  if (typeof value !== 'object' || value === null) return scalarIssue(value) === undefined
  if (Array.isArray(value)) return value.every((item) => isWellFormed(item, levels - 1))
  for (const name of Object.keys(value)) {
    if (name === '__proto__' || !name.isWellFormed()) return false
    if (!isWellFormed((value as Record<string, unknown>)[name], levels - 1)) return false
  }
  return true
}

/** True if JSON has more levels than allowed. The recursion is limited. */
export function nestsDeeperThan(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false
  if (levels < 0) return true
  if (Array.isArray(value)) {
    for (const item of value) if (nestsDeeperThan(item, levels - 1)) return true
    return false
  }
  for (const name in value) if (nestsDeeperThan((value as Record<string, unknown>)[name], levels - 1)) return true
  return false
}

/** True if a JSON value contains -0. Check its depth first. */
export function holdsNegativeZero(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return Object.is(value, -0)
  if (Array.isArray(value)) return value.some(holdsNegativeZero)
  for (const name in value) if (holdsNegativeZero((value as Record<string, unknown>)[name])) return true
  return false
}

function scalarIssue(value: unknown): string | undefined {
  if (typeof value === 'number' && !Number.isFinite(value)) return 'is not a valid JSON number'
  if (typeof value === 'string' && !value.isWellFormed())
    return 'contains half of a surrogate pair, which is not a character'
  return undefined
}

/** Returns `a.b`, or `a["odd name"]` for names with special characters. */
export function joinPath(path: string, name: string): string {
  if (!/^[\w$-]+$/.test(name)) return `${path}[${JSON.stringify(name)}]`
  return path === '' ? name : `${path}.${name}`
}

/** Formats the path of a zod error in the same way. */
export function formatPath(path: readonly PropertyKey[]): string {
  let text = ''
  for (const step of path) text = typeof step === 'number' ? `${text}[${step}]` : joinPath(text, String(step))
  return text
}

/** Removes undefined properties, so that the object equals its stored form. */
export function withoutUndefined<T extends object>(holder: T): T {
  const kept: Partial<T> = {}
  for (const name in holder) if (holder[name] !== undefined) kept[name] = holder[name]
  return kept as T
}
