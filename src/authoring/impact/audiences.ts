import { mapInSteps, type Steps } from '../../base/pauses/steps.ts'
import { formatName } from '../description/format-value.ts'
import { describeAudience, namesMax, phraseValues } from './audience-text.ts'
import type { Budget } from './budget.ts'
import type { Example, Outcome } from './examples.ts'
import type { Trait } from './traits.ts'

/** Users who all have the same outcomes. */
export interface Audience {
  readonly name: string
  readonly example: Example
  /** Each has an example if its users all have the same outcomes too. */
  readonly except: readonly { readonly name: string; readonly example: Example | undefined }[]
}

/** A set of examples, with one bit for each. */
type Examples = bigint

/** Requires users to have a trait, or not to have it. */
interface Requirement {
  readonly trait: Trait
  readonly isException: boolean
  readonly meets: Examples
}

/**
 * Describes the examples whose result changes. It starts with everything that is true of one such example, and drops
 * each statement that is not needed to keep out examples with other outcomes. So a description holds for all examples
 * that match it, although this code knows nothing about the order of rules, targets and prerequisites.
 */
export function* findAudiences(
  examples: readonly Example[],
  traits: readonly Trait[],
  budget: Budget,
): Steps<readonly Audience[]> {
  function* select(isSelected: (example: Example, index: number) => boolean): Steps<Examples> {
    let bits = ''
    for (const [index, example] of examples.entries()) {
      bits = Number(isSelected(example, index)) + bits
      if (budget.spend(0.5)) yield
    }
    return BigInt(`0b${bits}`)
  }

  const table = new Map<Trait, Examples>()
  for (const trait of traits) table.set(trait, yield* select(({ context, atMs }) => trait.matches(context, atMs)))
  const ids = yield* mapInSteps(examples, ({ outcomes }) => identifyOutcomes(outcomes))
  const widerIds = yield* mapInSteps(examples, ({ widerOutcomes = [] }) => identifyOutcomes(widerOutcomes))
  const alike = new Map<string, Examples>()
  for (const id of new Set(ids)) alike.set(id, yield* select((_, index) => ids[index] === id || widerIds[index] === id))
  const usual = yield* select(({ unusual }) => unusual === undefined)

  function findRepresentative(set: Examples): Example | undefined {
    // The lowest bit is the simplest example.
    const index = (set & -set).toString(2).length - 1
    return (set & ~(alike.get(ids[index] as string) ?? 0n)) === 0n ? examples[index] : undefined
  }

  let audiences: readonly (Audience & { readonly covers: Examples })[] = []
  let described = 0n
  for (const [index, example] of examples.entries()) {
    if (!isWorthReporting(example, audiences)) continue
    if (budget.spend(1)) yield
    const own = 1n << BigInt(index)
    if (described & own) continue
    const all = usual | own
    const different = all & ~(alike.get(ids[index] as string) ?? 0n)
    const facts = Array.from(table, ([trait, set]) => ({
      trait,
      isException: !(set & own),
      meets: all & (set & own ? set : ~set),
    }))
    const isExact = (intersect(facts) & different) === 0n
    const needed = widenLists(dropUnneeded(facts, different & ~intersect(facts)), table, different)
    const covers = all & ~different & intersect(needed)
    described |= covers
    const except = needed
      .filter(({ isException }) => isException)
      .map((exception) => ({
        name: describeAudience([exception.trait.phrase]),
        example: findRepresentative(all & ~exception.meets & intersect(needed.filter((other) => other !== exception))),
      }))
    // A segment makes a line about two of its members redundant.
    const others = audiences.filter(
      (other) => other.covers & ~covers || identifyOutcomes(other.example.outcomes) !== ids[index],
    )
    audiences = [...others, { name: nameAudience(needed, example, isExact), example, except, covers }]
    if (budget.spend(traits.length * (1 + examples.length / 100))) yield
  }
  return audiences
}

function identifyOutcomes(outcomes: readonly Outcome[]): string {
  return JSON.stringify(outcomes.map(({ before, after, share }) => [before.variation, after.variation, share]))
}

/** An unusual context only counts if it shows a new kind of change. Otherwise, most edits would mention a few. */
function isWorthReporting({ context, outcomes, unusual }: Example, audiences: readonly Audience[]): boolean {
  const changes = outcomes.filter(({ isChange }) => isChange)
  if (unusual === undefined || changes.length === 0) return changes.length > 0
  // Nearly all users have an ID, but many lack an attribute such as a company.
  if (context[unusual] === undefined && !['targetingKey', 'sessionId'].includes(unusual))
    return audiences.every(({ example }) => identifyOutcomes(example.outcomes) !== identifyOutcomes(outcomes))
  const reported = audiences.flatMap(({ example }) => example.outcomes.filter(({ isChange }) => isChange))
  return changes.some(({ before, after }) =>
    reported.every((other) => other.before.variation !== before.variation && other.after.variation !== after.variation),
  )
}

function intersect(requirements: readonly Requirement[]): Examples {
  return requirements.reduce((set, { meets }) => set & meets, -1n)
}

/** Tries to drop long lists of values first, then exceptions, and within each kind the details before whole rules. */
function dropUnneeded(facts: readonly Requirement[], unwanted: Examples): readonly Requirement[] {
  const rank = ({ trait, isException }: Requirement) =>
    (trait.listing?.values.length ?? 0) > namesMax ? 0 : isException ? 1 : 2
  // A subset is also the smaller number, so broad traits stay.
  const ordered = facts.toSorted(
    (a, b) => rank(a) - rank(b) || b.trait.depth - a.trait.depth || (a.meets < b.meets ? -1 : 1),
  )
  const meetsLater = [-1n]
  for (const { meets } of ordered.slice(1).reverse()) meetsLater.push((meetsLater.at(-1) as Examples) & meets)
  const kept = new Set<Requirement>()
  let admitted = unwanted
  for (const fact of ordered) {
    if ((admitted & (meetsLater.pop() as Examples)) === 0n) continue
    kept.add(fact)
    admitted &= fact.meets
  }
  return facts.filter((fact) => kept.has(fact))
}

/** Turns "ann" into "ann and bob" if both have the same outcomes, although some condition tells them apart. */
function widenLists(
  needed: readonly Requirement[],
  table: ReadonlyMap<Trait, Examples>,
  unwanted: Examples,
): readonly Requirement[] {
  const listed = needed.find(({ trait, isException }) => trait.listing && !isException)
  if (!listed?.trait.listing) return needed
  const { attribute } = listed.trait.listing
  const meetsOthers = intersect(needed.filter((other) => other !== listed))
  const fitting = [...table].filter(
    ([trait, set]) =>
      trait === listed.trait ||
      (trait.listing?.attribute === attribute && set & meetsOthers && !(set & meetsOthers & unwanted)),
  )
  const phrase = phraseValues(attribute, [...new Set(fitting.flatMap(([trait]) => trait.listing?.values ?? []))])
  const meets = fitting.reduce((union, [, set]) => union | set, 0n)
  return needed.with(needed.indexOf(listed), { ...listed, trait: { ...listed.trait, phrase }, meets })
}

function nameAudience(needed: readonly Requirement[], { context, unusual }: Example, isExact: boolean): string {
  const phrases = needed.flatMap(({ trait, isException }) => (isException ? [] : trait.phrase))
  const name = describeAudience(phrases)
  if (unusual !== undefined && Array.isArray(context[unusual])) return `${name} (if ${formatName(unusual)} is a list)`
  if (!isExact) return `${name} (in some cases)`
  if (phrases.length > 0) return name
  return needed.length > 0 ? 'everyone else' : 'everyone'
}
