import { type Document, isMap, isPair, isScalar, isSeq, type Node, type Pair, Scalar, visit, type YAMLSeq } from 'yaml'
import { comparesTexts } from './typed-values.ts'

/*
 * YAML reads `01067` and `007` as numbers, also if they are postal codes or ids. The place in the document decides: a
 * weight is a number, an owner is a text, and a condition compares an attribute with both.
 */

type Ancestors = readonly (Document | Node | Pair)[]

/** Properties that contain the name of a variation. */
const ofNames = new Set(['variation', 'offVariation', 'control', 'against', 'defaultVariant'])
/** Properties that contain texts. */
const ofTexts = new Set([
  ...['key', 'namespace', 'name', 'description', 'owner', 'tags', 'salt', 'bucketBy', 'included', 'excluded'],
  ...['id', 'attribute', 'segment', 'flag', 'event', ...ofNames],
])
/** Properties that contain values of any type, under any names. */
const ofValues = new Set(['variations', 'variants', 'metadata', 'schema', 'jsonLogic', 'targeting', 'percentage'])
/** Operators that match if one of the values is equal. */
const ofEqualValues = new Set(['eq', 'neq', 'in', 'notIn', 'contains', 'notContains', 'arrayContainsAny'])

/**
 * Restores strings that YAML coerced to other types. This covers keys, such as the user `007` or (in YAML 1.1) the
 * variation `on`, and values such as `007` or `True` where a string is expected. Variation names also keep forms such
 * as `1.0`.
 */
export function restoreTexts(document: Document): void {
  visit(document, {
    Seq: (_position, list, ancestors) => compareWithTexts(list, ancestors),
    Scalar(position, scalar, ancestors) {
      const { value, source, tag } = scalar
      if (source === undefined || tag !== undefined || typeof value === 'string' || value === null) return
      const isWord = typeof value === 'boolean' && !isListOfValues(position, ancestors)
      const isConverted = isWord || hasLeadingZero(scalar) || (source !== String(value) && isName(position, ancestors))
      if (position === 'key' || (isConverted && isForTexts(position, ancestors))) scalar.value = source
    },
  })
}

/** Reads all remaining numbers with leading zeros as texts. */
export function keepLeadingZeros(document: Document): void {
  visit(document, {
    Scalar(_position, scalar) {
      if (hasLeadingZero(scalar)) scalar.value = scalar.source
    },
  })
}

function hasLeadingZero(node: unknown): node is Scalar & { readonly source: string } {
  if (!isScalar(node) || typeof node.value === 'string' || node.tag !== undefined) return false
  return /^[-+]?0\d/.test(node.source ?? '')
}

/** Replaces the numbers with leading zeros in a condition by their texts, or adds the texts. */
function compareWithTexts(list: YAMLSeq, ancestors: Ancestors): void {
  const [condition, property] = ancestors.slice(-2)
  const op = isMap(condition) && readPropertyName(property) === 'values' ? String(condition.get('op')) : ''
  const isEqual = ofEqualValues.has(op)
  if (!isEqual && !comparesTexts(op)) return
  // The id of a user is always a text, as in `included`.
  const isId = isMap(condition) && condition.get('attribute') === 'targetingKey'
  list.items = list.items.flatMap((item) => {
    if (!hasLeadingZero(item)) return [item]
    const text = new Scalar(item.source)
    return isEqual && !isId ? [item, text] : [text]
  })
}

/** True in the places that refer to a variation. */
function isName(position: number | string | null, ancestors: Ancestors): boolean {
  const names = listPropertyNames(ancestors)
  const name = names.at(-1) ?? ''
  if (name === 'variations') return typeof position === 'number' && !isListOfValues(position, ancestors)
  return ofNames.has(name) || names.at(-3) === 'overrides'
}

/** Returns the names of the properties around a value. Skips a list in `targeting`: the rules of GO Feature Flag. */
function listPropertyNames(ancestors: Ancestors): string[] {
  return ancestors.flatMap((node) => {
    const name = readPropertyName(node)
    return name === undefined || (name === 'targeting' && isSeq((node as Pair).value)) ? [] : name
  })
}

function isForTexts(position: number | string | null, ancestors: Ancestors): boolean {
  const names = listPropertyNames(ancestors)
  const name = names.pop() ?? ''
  // A list of variations contains their names.
  if (name === 'variations' && typeof position === 'number') return true
  // The overrides of an attribute have the form `{ "ann": "on" }`.
  if (names.at(-2) === 'overrides') return true
  const values = names.findLastIndex((one) => ofValues.has(one))
  return values === -1 ? ofTexts.has(name) : names[values] === 'variations' && isOfTextFlag(ancestors)
}

/** True in the list of variations of LaunchDarkly, which contains values. A condition on a flag lists names. */
function isListOfValues(position: number | string | null, ancestors: Ancestors): boolean {
  const condition = ancestors.at(-3)
  return typeof position === 'number' && !(isMap(condition) && condition.has('flag'))
}

/** True in the value of a variation of a flag with the type `string`. */
function isOfTextFlag(ancestors: Ancestors): boolean {
  const [flag, variations] = ancestors.slice(-4)
  return isMap(flag) && readPropertyName(variations) === 'variations' && flag.get('type') === 'string'
}

function readPropertyName(node: unknown): string | undefined {
  return isPair(node) ? String(isScalar(node.key) ? node.key.value : node.key) : undefined
}
