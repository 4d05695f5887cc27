import { seededRandom } from '../../src/base/random.ts'
import type { RegisterChange } from '../../src/base/register.ts'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import {
  type Address,
  type Collection,
  type CollectionEffects,
  type MeshEffects,
  noNotes,
  type Recovered,
  type Replica,
  type ReplicaEvent,
  type ReplicaNotes,
  type Timer,
  type WriteTicket,
} from '../../src/replica/ports.ts'
import { createReplica } from '../../src/replica/replica.ts'
import { keepAll } from '../../src/replica/retention.ts'
import { decodeFrame, decodePacket } from '../../src/replica/wire/wire.ts'
import type { Frame, Packet } from '../../src/replica/wire/wire-fields.ts'

export interface Sent<T> {
  readonly to: Address
  readonly message: T
}

/** A replica under test. It records its effects, and the test controls its environment. */
export class BenchReplica {
  readonly replica: Replica
  readonly rules: Collection
  readonly packets: Sent<Packet>[] = []
  readonly frames: Sent<Frame>[] = []
  readonly appends: { readonly records: readonly RegisterRecord[]; readonly notes: ReplicaNotes }[] = []
  readonly forgotten: string[] = []
  readonly events: ReplicaEvent[] = []
  readonly timers: { readonly timer: Timer; readonly atMs: number }[] = []
  nowMs = 0
  wallMs = Date.UTC(2026, 0, 1, 12, 30)

  constructor(
    options: {
      readonly recovered?: Partial<Recovered>
      readonly self?: Address
      readonly seed?: number
      readonly keptMs?: number
      readonly isGenuine?: (record: RegisterRecord) => boolean
    } = {},
  ) {
    const {
      recovered,
      self = '10.0.0.1:7946',
      seed = 1,
      keptMs = Number.POSITIVE_INFINITY,
      isGenuine = () => true,
    } = options
    const random = seededRandom(seed)
    const effects = this.#effects()
    const retention = { ...keepAll(), getRetentionMs: () => keptMs, isGenuine }
    const collections = [{ name: 'rules', effects, retention }] as const
    this.replica = createReplica({ self, id: '0'.repeat(16), random, effects, collections })
    this.rules = this.replica.collection('rules')
    const notes = recovered?.notes ?? noNotes
    this.replica.start(this.now(), { records: recovered?.records ?? [], notes })
  }

  now() {
    return { monotonicMs: this.nowMs, wallMs: this.wallMs + this.nowMs }
  }

  write(...changes: RegisterChange[]): WriteTicket {
    return this.rules.write(this.now(), changes)
  }

  /** Completes the oldest pending appends. */
  appended(count: number, error?: string): void {
    this.rules.onAppended(this.now(), count, error)
  }

  up(...addresses: readonly Address[]): void {
    for (const address of addresses) this.replica.onMember(this.now(), { type: 'up', address, id: address })
  }

  /** Advances the time and runs the due timers in order. */
  pass(durationMs: number): void {
    const untilMs = this.nowMs + durationMs
    for (;;) {
      this.timers.sort((a, b) => a.atMs - b.atMs)
      const next = this.timers[0]
      if (next === undefined || next.atMs > untilMs) break
      this.timers.shift()
      this.nowMs = Math.max(this.nowMs, next.atMs)
      this.replica.onTimer(this.now(), next.timer)
    }
    this.nowMs = untilMs
  }

  eventsOf<T extends ReplicaEvent['type']>(type: T): Extract<ReplicaEvent, { type: T }>[] {
    return this.events.filter((event): event is Extract<ReplicaEvent, { type: T }> => event.type === type)
  }

  #effects(): MeshEffects & CollectionEffects {
    return {
      sendPacket: (to, bytes) => {
        const message = decodePacket(bytes)
        if (typeof message === 'string') throw new Error(`The replica sent a packet that is ${message}.`)
        this.packets.push({ to, message })
      },
      sendBulk: (to, bytes) => {
        const message = decodeFrame(bytes)
        if (typeof message === 'string') throw new Error(`The replica sent a frame that is ${message}.`)
        this.frames.push({ to, message })
      },
      isSending: () => false,
      setTimer: (timer, afterMs) => this.timers.push({ timer, atMs: this.nowMs + afterMs }),
      append: (records, notes) =>
        this.appends.push({
          records: records.map(({ key, stamp, seen, value }) => ({ key, stamp, seen, value })),
          notes,
        }),
      forget: (keys) => this.forgotten.push(...keys),
      emit: (event) => this.events.push(event),
    }
  }
}
