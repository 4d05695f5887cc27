import type { Condition } from '../../evaluation/model/model.ts'
import { pluralize } from '../description/words.ts'
import { readsClock } from './attribute-tests.ts'
import { namesMax, type Phrase, phraseCondition, phraseValues } from './audience-text.ts'
import type { Dimension } from './examples.ts'
import { unfoldExpression } from './expressions.ts'
import { type FlagInputs, listNested, type NestedCondition, pairSegments } from './flag-inputs.ts'
import type { IdList } from './id-lists.ts'
import type { Matches, Sides, Snapshot } from './snapshot.ts'
import type { Value } from './value-groups.ts'

/** Something that can be said about a user, such as being in a segment. Audiences are described by traits. */
export interface Trait {
  readonly matches: Matches
  readonly phrase: Phrase
  /** Lower for traits that people recognize more easily: a rule's whole condition has 0. */
  readonly depth: number
  /** Set if the trait is to have one of these values. */
  readonly listing?: { readonly attribute: string; readonly values: readonly Value[] }
}

/** Both rank below every condition. */
const listDepth = 100
const groupDepth = 101

/** Returns the conditions that mean the same before and after the change. */
export function listConditionTraits(snapshots: Sides<Snapshot>, inputs: Sides<FlagInputs>): readonly Trait[] {
  const traits = new Map<string, Trait>()
  const replaced = new Set(pairSegments(inputs).flatMap((keys) => (keys[0] === keys[1] ? [] : keys)))
  for (const side of [1, 0] as const) {
    const isFixed = (condition: Condition) => hasFixedMeaning(condition, snapshots[side], snapshots, replaced)
    for (const { condition: whole, depth } of inputs[side].conditions) {
      // Unleash puts a rule's percentage among its conditions.
      const condition = 'all' in whole ? { all: whole.all.filter(isFixed) } : whole
      const id = JSON.stringify(condition)
      if (!isFixed(condition) || (traits.get(id)?.depth ?? listDepth) <= depth) continue
      traits.set(id, {
        matches: snapshots[side].compileCondition(condition),
        phrase: phraseCondition(condition),
        depth,
      })
    }
  }
  return [...traits.values()]
}

function hasFixedMeaning(
  condition: Condition,
  snapshot: Snapshot,
  [before, after]: Sides<Snapshot>,
  replaced: ReadonlySet<string>,
): boolean {
  const isAboutUser = ({ condition: part }: NestedCondition) =>
    !(
      'bucket' in part ||
      'flag' in part ||
      ('jsonLogic' in part && !unfoldExpression(part.jsonLogic)) ||
      readsClock(part)
    )
  const parts = listNested(condition)
  const segments = snapshot.expandSegments(
    parts.flatMap(({ condition: part }) => ('segment' in part ? part.segment : [])),
  )
  return (
    parts.every(isAboutUser) &&
    segments.isDisjointFrom(replaced) &&
    segments.values().every((key) => {
      const [old, current] = [before.segments.get(key), after.segments.get(key)]
      const own = (current ?? old)?.if
      return (!old || !current || old === current) && (!own || listNested(own).every(isAboutUser))
    })
  )
}

export function createListTrait(list: IdList): Trait {
  const { attribute, size, label } = list
  const phrase =
    label !== undefined && size > namesMax
      ? { users: `the ${pluralize(size, 'user')} ${label}` }
      : phraseValues(attribute, [...list.ids()])
  return { matches: (context) => list.has(context[attribute]), phrase, depth: listDepth }
}

export function listGroupTraits({ name: attribute, groups, isSubject }: Dimension): readonly Trait[] {
  const traits = groups
    .filter(({ kind }) => kind === 'listed')
    .map(({ values }): Trait => {
      const members = new Set<unknown>(values)
      const matches: Matches = (context) => members.has(context[attribute])
      return { matches, phrase: phraseValues(attribute, values), depth: groupDepth, listing: { attribute, values } }
    })
  const isMissing: Trait = {
    matches: (context) => context[attribute] === undefined,
    phrase: phraseCondition({ attribute, op: 'notExists' }),
    depth: -1,
  }
  return isSubject ? [...traits, isMissing] : traits
}
