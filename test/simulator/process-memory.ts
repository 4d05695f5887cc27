import type { Now } from '../../src/base/clock.ts'
import { FlagsError } from '../../src/base/errors.ts'
import type { Random } from '../../src/base/random.ts'
import { noStamp, type Stamp } from '../../src/crdt/stamp.ts'
import type { Collection, CollectionEffects, MeshEffects, Recovered, Replica, Timer } from '../../src/replica/ports.ts'
import { createReplica, type ReplicaOptions } from '../../src/replica/replica.ts'

type Input = keyof (Replica & Collection) & ('start' | 'write' | 'publish' | 'leave' | 'requestSync' | `on${string}`)

interface Call {
  /** The name of the collection, or undefined for the replica itself. */
  readonly collection: string | undefined
  readonly input: Input
  readonly args: readonly unknown[]
}

/** A moment of a process. */
export interface MemorySnapshot {
  readonly now: Now
  readonly memory: ProcessMemory
  readonly calls: number
}

const inputs: readonly string[] = ['start', 'write', 'publish', 'leave', 'requestSync'] satisfies Input[]

/**
 * Creates a replica and records its inputs. A replica depends only on them, so their repetition gives a copy of its
 * memory, including the state of its random numbers.
 */
export class ProcessMemory {
  readonly replica: Replica
  /** The last stamp of the clock of the first collection, as the disk receives it. */
  issued: Stamp = noStamp
  readonly #options: ReplicaOptions
  readonly #calls: Call[] = []
  /** Results of the random numbers and of `isSending`. */
  readonly #drawn: number[] = []
  readonly #wereSending: boolean[] = []
  /** The process that is being copied, or null afterwards. */
  #original: ProcessMemory | null
  #nowMs = 0
  /** The timers and appends of the original that have not ended. */
  readonly #timers: { readonly timer: Timer; readonly dueMs: number }[] = []
  readonly #appends: { readonly collection: string; readonly run: () => void }[] = []

  /** With a snapshot, the replica continues from there. */
  constructor(options: ReplicaOptions, past?: MemorySnapshot) {
    this.#options = options
    this.#original = past?.memory ?? null
    const self = () => (this.#original ?? this).#options.self
    const [first, ...others] = options.collections
    const replica = createReplica({
      ...options,
      get self() {
        return self()
      },
      random: this.#random(),
      effects: this.#meshEffects(),
      collections: [this.#declared(first), ...others.map((declared) => this.#declared(declared))],
    })
    this.replica = this.#recorded(replica)
    if (past) this.#continue(past)
  }

  snapshot(now: Now): MemorySnapshot {
    return { now, memory: this, calls: this.#calls.length }
  }

  #continue({ now, memory, calls }: MemorySnapshot): void {
    for (const { collection, input, args } of memory.#calls.slice(0, calls)) {
      this.#nowMs = (args[0] as Now).monotonicMs
      if (input === 'start' && collection === undefined) this.issued = (args[1] as Recovered).notes.issued
      if (input === 'onTimer') this.#endTimer(args[1] as Timer)
      if (input === 'onAppended') this.#endAppends(collection, args[1] as number)
      const target = collection === undefined ? this.replica : this.replica.collection(collection)
      try {
        ;(target as unknown as Record<Input, (...args: readonly unknown[]) => unknown>)[input](...args)
      } catch (error) {
        // The original has rejected this write, too.
        if (!(error instanceof FlagsError)) throw error
      }
    }
    this.#original = null
    for (const { timer, dueMs } of this.#timers) this.#options.effects.setTimer(timer, dueMs - now.monotonicMs)
    for (const { run } of this.#appends) run()
  }

  /** The results that the original got. */
  get #past(): { readonly drawn: readonly number[]; readonly wereSending: readonly boolean[] } {
    const original = this.#original
    return original ? { drawn: original.#drawn, wereSending: original.#wereSending } : { drawn: [], wereSending: [] }
  }

  #endTimer(timer: Timer): void {
    const text = JSON.stringify(timer)
    const at = this.#timers.findIndex((one) => JSON.stringify(one.timer) === text)
    if (at >= 0) this.#timers.splice(at, 1)
  }

  #endAppends(collection = this.#options.collections[0].name, count: number): void {
    for (let i = 0; i < count; i++)
      this.#appends.splice(
        this.#appends.findIndex((one) => one.collection === collection),
        1,
      )
  }

  #recorded<T extends Replica | Collection>(original: T, collection?: string): T {
    return new Proxy(original as T & Replica, {
      get: (target, name: keyof Replica) => {
        if (name === 'collection') return (of: string) => this.#recorded(target.collection(of), of)
        const run = target[name] as (...args: unknown[]) => unknown
        if (!inputs.includes(name) && !name.startsWith('on')) return run.bind(target)
        return (...args: unknown[]) => {
          this.#calls.push({ collection, input: name as Input, args })
          return run.apply(target, args)
        }
      },
    })
  }

  #random(): Random {
    return {
      uint32: () => {
        const drawn = this.#past.drawn[this.#drawn.length] ?? this.#options.random.uint32()
        this.#drawn.push(drawn)
        return drawn
      },
    }
  }

  #meshEffects(): MeshEffects {
    const { effects } = this.#options
    return {
      sendPacket: (to, packet) => this.#original ?? effects.sendPacket(to, packet),
      sendBulk: (to, frame, isUrgent) => this.#original ?? effects.sendBulk(to, frame, isUrgent),
      isSending: (to) => {
        const isSending = this.#past.wereSending[this.#wereSending.length] ?? effects.isSending(to)
        this.#wereSending.push(isSending)
        return isSending
      },
      setTimer: (timer, afterMs) => {
        if (this.#original) this.#timers.push({ timer, dueMs: this.#nowMs + afterMs })
        else effects.setTimer(timer, afterMs)
      },
    }
  }

  #declared(declared: ReplicaOptions['collections'][0]): ReplicaOptions['collections'][0] {
    const { name, effects } = declared
    const recorded: CollectionEffects = {
      append: (records, notes) => {
        if (name === this.#options.collections[0].name) this.issued = notes.issued
        const run = () => effects.append(records, notes)
        if (this.#original) this.#appends.push({ collection: name, run })
        else run()
      },
      forget: (keys) => this.#original ?? effects.forget(keys),
      emit: (event) => {
        if (!this.#original || event.type === 'clock') effects.emit(event)
      },
    }
    return { ...declared, effects: recorded }
  }
}
