import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Now } from '../../src/base/clock.ts'
import { seededRandom } from '../../src/base/random.ts'
import { parseFlag, parseSegment } from '../../src/evaluation/compile/check/parse.ts'
import type { EvaluationContext } from '../../src/evaluation/model/model.ts'
import { createRuleset, type Ruleset } from '../../src/evaluation/ruleset/ruleset.ts'
import { type Collection, type CollectionEffects, noNotes, type Replica } from '../../src/replica/ports.ts'
import { createReplica } from '../../src/replica/replica.ts'
import { context, documents, environmentNames } from '../evaluation/arbitraries.ts'
import { created, createdSegment } from '../evaluation/testbed.ts'
import { heavy } from '../support/heavy.ts'
import { inputCount } from '../support/input-count.ts'

/** `npm run test:fuzz` runs more cases. A failure prints the seed and the path to replay it. */
const numRuns = inputCount()
const now: Now = { monotonicMs: 0, wallMs: Date.UTC(2026, 3, 1) }

interface Node {
  readonly replica: Replica
  readonly rules: Collection
  readonly ruleset: Ruleset
}

/** Nodes whose packets (each sent twice), frames and due pushes wait in one list. `deliver` takes them in any order. */
interface Heap {
  readonly nodes: readonly Node[]
  /** Delivers until the list is empty. `draws` select the next item. */
  deliver(draws: readonly number[]): void
}

function createHeap(size: number): Heap {
  const waiting: (() => void)[] = []
  const nodes = Array.from({ length: size }, (_, index): Node => {
    const ruleset = createRuleset()
    const self = `node-${index}`
    const peer = (to: string) => nodes[Number(to.slice('node-'.length))]?.replica
    const kept: CollectionEffects = {
      append: () => void waiting.push(() => rules.onAppended(now, 1)),
      forget: () => {},
      emit: (event) => {
        if (event.type === 'changed') ruleset.apply(event.keys.flatMap((key) => rules.get(key) ?? []))
      },
    }
    const replica: Replica = createReplica({
      self,
      id: String(index).padStart(16, '0'),
      random: seededRandom(index + 1),
      collections: [{ name: 'rules', effects: kept }],
      effects: {
        sendPacket: (to, packet) => {
          const arrive = () => peer(to)?.onPacket(now, self, packet)
          waiting.push(arrive, arrive)
        },
        sendBulk: (to, frame) => void waiting.push(() => peer(to)?.onBulk(now, self, frame)),
        isSending: () => false,
        // Skips anti-entropy, which would repair missing gossip.
        setTimer: (timer) => {
          if (timer.kind === 'gossip-push') waiting.push(() => replica.onTimer(now, timer))
        },
      },
    })
    const rules = replica.collection('rules')
    replica.start(now, { records: [], notes: noNotes })
    for (let other = 0; other < size; other++) {
      if (other !== index) replica.onMember(now, { type: 'up', address: `node-${other}`, id: `id-${other}` })
    }
    return { replica, rules, ruleset }
  })
  return {
    nodes,
    deliver(draws) {
      for (let i = 0; waiting.length > 0; i++) {
        const draw = (draws[i % draws.length] as number) + i
        const [message] = waiting.splice(draw % waiting.length, 1)
        message?.()
      }
    },
  }
}

function registersOf({ flags, segments }: { flags: readonly object[]; segments: readonly object[] }) {
  return [
    ...flags.flatMap((flag) => created(parseFlag('default', flag))),
    ...segments.flatMap((segment) => createdSegment(parseSegment('default', segment))),
  ].map(({ key, value }) => ({ key, value }))
}

function responses({ ruleset }: Node, asked: EvaluationContext) {
  return environmentNames.flatMap((environment) =>
    ruleset.all('default', environment).map((flag) => [flag.key, flag.fault, flag.evaluate(asked, now.wallMs)]),
  )
}

test('nodes that received flags by gossip evaluate alike, for every order of the rumors of two authors', heavy, () => {
  const draws = fc.array(fc.nat({ max: 1_000 }), { minLength: 8, maxLength: 8 })
  fc.assert(
    fc.property(documents, documents, context, draws, (one, other, asked, order) => {
      const heap = createHeap(3)
      const [author, rival, reader] = heap.nodes as [Node, Node, Node]
      author.rules.write(now, registersOf(one))
      rival.rules.write(now, registersOf(other))
      heap.deliver(order)
      const expected = responses(author, asked)
      expect(expected.length).toBeGreaterThan(0)
      expect([rival, reader].map((node) => node.rules.root())).toEqual(Array(2).fill(author.rules.root()))
      expect(responses(rival, asked)).toEqual(expected)
      expect(responses(reader, asked)).toEqual(expected)
    }),
    { numRuns },
  )
})
