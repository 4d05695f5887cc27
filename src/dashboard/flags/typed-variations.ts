import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { parseJson, parseTyped } from '../../evaluation/model/values/typed-values.ts'
import { findLongNumber, parseDefinition } from '../../evaluation/model/values/whole-numbers.ts'
import type { FlagType, Json } from '../api/types.ts'
import { taskTexts } from '../texts/tasks.ts'
import { texts } from '../texts.ts'

const t = taskTexts.variations

/** A variation as text, while a user edits it. */
export interface TypedVariation {
  readonly name: string
  readonly text: string
  /** Rules and rollouts refer to the name of a stored variation, so it stays. */
  readonly isStored?: boolean
}

/** Returns the variations that a new flag of this type starts with. It serves the first while it is off. */
export function createInitialVariations(type: FlagType): readonly TypedVariation[] {
  const values = { boolean: ['false', 'true'], string: ['', ''], number: ['0', '1'], json: ['{}', '{}'] }[type]
  return ['off', 'on'].map((name, index) => ({ name, text: values[index] as string }))
}

export function toTypedVariations(
  type: FlagType,
  variations: Readonly<Record<string, Json>>,
): readonly TypedVariation[] {
  return Object.entries(variations).map(([name, value]) => ({
    name,
    text: type === 'string' && typeof value === 'string' ? value : JSON.stringify(value, null, type === 'json' ? 2 : 0),
    isStored: true,
  }))
}

/** Returns the value, or undefined if the text is not valid for the type. */
function parsed(type: FlagType, text: string): Json | undefined {
  return type === 'json' ? parseJson(text) : parseTyped(text, type)
}

/** Returns the first issue of a variation, or ''. */
export function findVariationIssue(
  type: FlagType,
  all: readonly TypedVariation[],
  { name, text }: TypedVariation,
): string {
  if (name.trim() === '') return t.noName
  if (all.filter((one) => one.name === name).length > 1) return t.sameName
  if (parsed(type, text) !== undefined) return ''
  return type === 'json' ? texts.noJson(findJsonIssue(text)) : type === 'number' ? t.noNumber : t.noBoolean
}

/** Returns why the node would reject a JSON text or ignore a part of it, or ''. */
export function findJsonIssue(text: string): string {
  try {
    let repeated = ''
    const rounded = findLongNumber(parseDefinition(text, (warning) => (repeated = warning)))
    return rounded ? `${rounded.path} ${rounded.message}`.trim() : repeated
  } catch (error) {
    return (error as Error).message
  }
}

/** True if all variations have the same value, such as the empty ones of a new flag. */
export function areAllEqual(variations: Readonly<Record<string, Json>>): boolean {
  const [first, ...others] = Object.values(variations)
  return others.length > 0 && others.every((value) => sameJson(first, value))
}

/** Returns the variations of a flag, or undefined if one of them has an issue. */
export function parseVariations(type: FlagType, all: readonly TypedVariation[]): Record<string, Json> | undefined {
  if (all.some((one) => findVariationIssue(type, all, one) !== '')) return undefined
  return Object.fromEntries(all.map(({ name, text }) => [name, parsed(type, text) as Json]))
}
