import { isObject } from '../../../base/is-object.ts'

const toSegment =
  'Move long lists of values to a segment, with flags-mesh segments set KEY --users FILE. For the values of an attribute, add --by ATTRIBUTE'

/** The parts that can make a flag too large, with the way to shrink each. */
const remedies = {
  variations: 'Store large values elsewhere, and serve their URL or id',
  'values in conditions': toSegment,
  'individual targets': toSegment,
  descriptions: 'Shorten them, or link to a document',
  metadata: 'Remove the entries that no application reads',
  schema: 'Remove its examples and descriptions',
  rules: 'Combine similar rules, or move their conditions to segments',
} as const

type Part = keyof typeof remedies

/** The properties that belong to a part with all of their content. */
const partsByProperty: ReadonlyMap<string, Part> = new Map([
  ['values', 'values in conditions'],
  ['overrides', 'individual targets'],
  ['description', 'descriptions'],
  ['metadata', 'metadata'],
  ['schema', 'schema'],
  ['variations', 'variations'],
])

/** Names the largest part of a flag, summed over its environments, and how to shrink it. */
export function suggestSizeReduction(flag: object): string {
  const sizes = new Map<Part, number>()
  const count = (part: Part, size: number) => sizes.set(part, (sizes.get(part) ?? 0) + size)
  function visit(value: unknown): void {
    if (Array.isArray(value)) for (const item of value) visit(item)
    else if (!isObject(value)) count('rules', String(value).length)
    else
      for (const [name, content] of Object.entries(value)) {
        const part = partsByProperty.get(name)
        count(part ?? 'rules', part ? (JSON.stringify(content)?.length ?? 0) : name.length)
        if (!part) visit(content)
      }
  }
  visit(flag)
  const [[largest] = ['rules' as const]] = [...sizes].sort(([, one], [, other]) => other - one)
  return `most of it is its ${largest}. ${remedies[largest]}`
}
