import type { RegisterChange } from '../../base/register.ts'
import { flagOfRegister, resourceKey } from '../../base/register-keys.ts'
import type { ResourceChange } from '../model/resource-change.ts'
import type { Arrival, Arrivals } from './arrivals.ts'
import type { Claim } from './replanner.ts'
import type { WriteFence } from './write-fence.ts'

export interface WriteSlotDeps {
  readonly arrivals: Arrivals
  readonly arrival: Arrival
  readonly claim: Claim
  readonly fence: WriteFence | undefined
  /** True if the write reads while a large one is about to take effect. */
  readonly mayReadOldData?: boolean
  /** Collects what the write waits for after it has left the queue. */
  readonly replications: Promise<unknown>[]
}

/** The write has to wait until the large one has taken effect, and start over. */
export class ReadTooEarly extends Error {}

/** A write's permission to run now. Only `catalog.write` hands one out, and nothing can be stored without one. */
export class WriteSlot {
  /** The changes of flags and segments that the write has logged. */
  readonly changes: ResourceChange[] = []
  readonly #deps: WriteSlotDeps
  #isOpen = true
  #hasStored = false

  constructor(deps: WriteSlotDeps) {
    this.#deps = deps
  }

  /** Undefined for a write that does not wait for other nodes. */
  get fence(): WriteFence | undefined {
    return this.#deps.fence
  }

  isLaterStop(registerKey: string): boolean {
    return this.#deps.arrival.isLaterStop(registerKey)
  }

  /** A write that stores in several steps claims its flags before the first one, so it cannot be overtaken halfway. */
  claim(flags: readonly Pick<ResourceChange, 'namespace' | 'key'>[]): void {
    this.#deps.claim(flags.map(({ namespace, key }) => resourceKey('flag', namespace, key)))
  }

  /** Throws if the write has to start over. The store must follow without a pause. */
  beforeStore(registers: readonly RegisterChange[]): void {
    if (!this.#isOpen) throw new Error('A preview or a finished write tried to store a change.')
    const { claim, arrivals, arrival } = this.#deps
    const registerKeys = registers.map(({ key }) => key)
    this.fence?.beforeStore(registerKeys)
    claim(new Set(registerKeys.map(flagOfRegister).filter((flag) => flag !== undefined)), registers)
    arrivals.onWrite(registerKeys, arrival)
    this.#hasStored = true
  }

  /** Call it before concluding from the data that there is nothing to do. Throws if the write has to start over. */
  beforeGivingUp(): void {
    if (this.#deps.mayReadOldData && this.#isOpen && !this.#hasStored) throw new ReadTooEarly()
  }

  /** Delays the write's result, but not the next write. */
  waitAfterwards<Result>(replication: Promise<Result>): Promise<Result> {
    this.#deps.replications.push(replication)
    return replication
  }

  close(): void {
    this.#isOpen = false
  }
}
