import fc from 'fast-check'
import { expect, test } from 'vitest'
import { revive } from '../../../src/catalog/writes/revive.ts'
import { compareRecords } from '../../../src/crdt/merge.ts'
import type { RegisterRecord } from '../../../src/crdt/register.ts'
import type { Stamp } from '../../../src/crdt/stamp.ts'
import { makeStamp, noStamp } from '../../../src/crdt/stamp.ts'
import { type Envelope, openEnvelope, sealEnvelope } from '../../../src/evaluation/ruleset/envelope.ts'

const key = 'flag|default|pay|targeting|production'
const stampAt = (time: number) => makeStamp(time * 1_000, 0, '0'.repeat(16))
const open = ({ value }: RegisterRecord) => openEnvelope(value as Uint8Array) as Envelope

function merge(one: RegisterRecord, other: RegisterRecord): RegisterRecord {
  const [loser, winner] = [one, other].sort(compareRecords) as [RegisterRecord, RegisterRecord]
  return (winner.stamp !== loser.stamp && revive(winner, loser, () => undefined)) || winner
}

const node = fc.nat(3)
const event = fc.record({ kind: fc.constantFrom('person', 'step', 'step', 'gossip', 'gossip'), at: node, from: node })

test("nodes converge on the last person's write, whatever automatic steps were taken elsewhere", () => {
  const property = fc.property(
    fc.constantFrom('', stampAt(1)),
    fc.array(event, { maxLength: 30, size: 'max' }),
    (ended, events) => {
      let lastDecision = 2
      const write = (time: number, seen: Stamp, data: unknown, follows?: string): RegisterRecord => {
        return {
          key,
          stamp: stampAt(time),
          seen,
          value: sealEnvelope({ schema: 1, birth: stampAt(2), ended, follows, data }),
        }
      }
      const nodes = Array.from({ length: 4 }, () => write(2, noStamp, lastDecision))
      for (const [index, { kind, at, from }] of events.entries()) {
        const [time, stored] = [index + 3, nodes[at] as RegisterRecord]
        const { data, follows = stored.stamp } = open(stored)
        if (kind === 'person') lastDecision = time
        if (kind === 'gossip') nodes[at] = merge(stored, nodes[from] as RegisterRecord)
        else nodes[at] = kind === 'step' ? write(time, stored.stamp, data, follows) : write(time, stored.stamp, time)
      }
      const merged = nodes.reduce(merge)
      expect(open(merged).data).toBe(lastDecision)
      for (const stored of nodes) expect(merge(stored, merged)).toEqual(merged)
    },
  )
  fc.assert(property)
})
