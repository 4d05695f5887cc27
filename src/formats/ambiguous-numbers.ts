import type { Warning } from '../authoring/warnings/warning.ts'
import { isObject } from '../base/is-object.ts'
import { joinPath } from '../evaluation/model/values/well-formed.ts'
import { wrapInDocument } from './combine-documents.ts'

/*
 * In a variation or in metadata, nothing shows whether `01067` is a number or a postal code, and releases have read it
 * in both ways. A file that did not change must not change its flag, so the stored flag decides.
 */

/** A number with leading zeros in a flag. */
export interface AmbiguousNumber {
  readonly key: string
  readonly namespace: string | undefined
  /** Begins with `variations` or `metadata`. */
  readonly path: readonly string[]
  /** The characters in the file. */
  readonly text: string
}

type Properties = Record<string, unknown>

/** Returns the values that are numbers in one parse of a document and strings in the other. */
export function compareReadings(asNumbers: unknown, asTexts: unknown): AmbiguousNumber[] {
  const others = listFlags(asTexts)
  return listFlags(asNumbers).flatMap((flag, index) => {
    if (!isObject(flag) || typeof flag.key !== 'string') return []
    const place = { key: flag.key, namespace: typeof flag.namespace === 'string' ? flag.namespace : undefined }
    const sections = flag.type === 'number' ? ['metadata'] : ['variations', 'metadata']
    const found = sections.flatMap((name) => differences(flag[name], valueAt(others[index], [name]), [name]))
    return found.map((difference) => ({ ...place, ...difference }))
  })
}

function differences(value: unknown, other: unknown, path: string[]): Pick<AmbiguousNumber, 'path' | 'text'>[] {
  if (typeof value === 'number' && typeof other === 'string') return [{ path, text: other }]
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([name, inner]) => differences(inner, valueAt(other, [name]), [...path, name]))
}

/**
 * Replaces ambiguous numbers in a document by their texts where the stored flag has a text. Returns a warning for each
 * number. `storedFlag` returns undefined for a new flag.
 */
export function keepStoredForms(
  document: unknown,
  numbers: readonly AmbiguousNumber[],
  storedFlag: (number: AmbiguousNumber) => object | undefined,
): Warning[] {
  if (numbers.length === 0) return []
  const byKey = Map.groupBy(listFlags(document).filter(isObject), ({ key }) => key)
  return numbers.map((number) => {
    const { key, namespace, path, text } = number
    const flag = byKey.get(key)?.find((one) => (one.namespace ?? undefined) === namespace)
    const isText = typeof valueAt(storedFlag(number), path) === 'string'
    const [section = '', ...rest] = path
    if (flag && isText) flag[section] = withValue(flag[section], rest, text)
    const reading = isText ? 'a text, as in the stored flag' : 'a number'
    const message = `${text} is read as ${reading}: write "${text}" for a text, or ${Number(text)} for a number`
    return {
      code: 'NUMBER_OR_TEXT',
      path: [key, ...path].reduce((outer, name) => joinPath(outer, name), 'flags'),
      message,
    }
  })
}

function listFlags(document: unknown): readonly unknown[] {
  const flags = valueAt(wrapInDocument(document), ['flags'])
  return Array.isArray(flags) ? flags : []
}

function valueAt(value: unknown, path: readonly string[]): unknown {
  const step = (outer: unknown, name: string) =>
    typeof outer === 'object' && outer !== null && Object.hasOwn(outer, name) ? (outer as Properties)[name] : undefined
  return path.reduce(step, value)
}

/** Returns a copy, because aliases of YAML share their values with other flags. */
function withValue(outer: unknown, [name, ...rest]: readonly string[], value: string): unknown {
  if (name === undefined) return value
  const inner = withValue(valueAt(outer, [name]), rest, value)
  return Array.isArray(outer) ? outer.with(Number(name), inner) : { ...(outer as object), [name]: inner }
}
