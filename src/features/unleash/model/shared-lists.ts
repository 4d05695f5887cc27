import { murmur32 } from '../../../base/hashing/hash.ts'
import type { UnleashConstraint } from './unleash-document.ts'

/** Characters from which the values of a constraint become a segment of Unleash. */
const sharedCharactersMin = 1_000
/** Ids have 31 bits for the SDKs in Java and Rust: the number of our segment, a bit for the negation, and the list. */
const segmentNumbers = 2 ** 22
const listsPerSegment = 256

type Values = NonNullable<UnleashConstraint['values']>

/** An Unleash segment with one constraint. */
export interface SharedList {
  readonly id: number
  readonly text: string
}

const numbersOfKeys = new WeakMap<readonly string[], ReadonlyMap<string, number>>()
/** By the values and the rest of the segment, so that flags share one text. Null for a short list. */
const texts = new WeakMap<Values, Map<string, string> | null>()

/** Turns our segments' long lists into Unleash segments, so that a document contains each only once. */
export class SharedLists {
  /** The JSON of the segments that strategies use, by id. */
  readonly used = new Map<string, string>()
  /** The characters that it would take to copy these segments into each strategy that uses them. */
  copiedCharacters = 0
  readonly #segmentKeys: () => readonly string[]
  readonly #lists = new Map<UnleashConstraint, SharedList>()

  /** `segmentKeys` returns the sorted keys of all our segments. */
  constructor(segmentKeys: () => readonly string[]) {
    this.#segmentKeys = segmentKeys
  }

  /** Notes the constraints of a segment or of its negation, after those of the segments that it refers to. */
  note(key: string, holds: boolean, constraints: readonly UnleashConstraint[]): void {
    const own = new Set(constraints.filter((constraint) => !this.#lists.has(constraint) && isLong(constraint.values)))
    for (const [index, constraint] of [...own].slice(0, listsPerSegment).entries()) {
      const number = assignNumbers(this.#segmentKeys()).get(key) ?? 0
      const id = (2 * number + (holds ? 0 : 1)) * listsPerSegment + index
      this.#lists.set(constraint, { id, text: serializeSegment(id, key, constraint) })
    }
  }

  /** Returns the constraints of a strategy, with ids instead of long lists. */
  replace(constraints: readonly UnleashConstraint[]): { constraints: UnleashConstraint[]; segments?: number[] } {
    const lists = new Set(constraints.flatMap((constraint) => this.#lists.get(constraint) ?? []))
    for (const { id, text } of lists) this.used.set(String(id), text)
    for (const constraint of constraints) this.copiedCharacters += this.#lists.get(constraint)?.text.length ?? 0
    return {
      constraints: constraints.filter((constraint) => !this.#lists.has(constraint)),
      ...(lists.size > 0 && { segments: Array.from(lists, ({ id }) => id) }),
    }
  }
}

function isLong(values: UnleashConstraint['values']): boolean {
  if (!values) return false
  const characters = () => values.reduce((sum, { length }) => sum + length, 0)
  return texts.getOrInsertComputed(values, () => (characters() < sharedCharactersMin ? null : new Map())) !== null
}

function serializeSegment(id: number, name: string, constraint: UnleashConstraint): string {
  const { values, ...comparison } = constraint
  const known = texts.get(values as Values) as Map<string, string>
  const text = () => JSON.stringify({ id, name, constraints: [constraint] })
  return known.getOrInsertComputed(JSON.stringify([id, name, comparison]), text)
}

/** Gives each segment a unique number that is the same on all nodes, and rarely changes when other segments do. */
function assignNumbers(keys: readonly string[]): ReadonlyMap<string, number> {
  return numbersOfKeys.getOrInsertComputed(keys, () => {
    const numbers = new Map<string, number>()
    const taken = new Set([0])
    for (const key of keys) {
      let number = (murmur32(key) >>> 0) % segmentNumbers
      while (taken.has(number)) number = (number + 1) % segmentNumbers
      taken.add(number)
      numbers.set(key, number)
    }
    return numbers
  })
}
