import type { Now } from '../../base/clock.ts'
import { isObject } from '../../base/is-object.ts'
import type { Steps, YieldEvery } from '../../base/pauses/steps.ts'
import type { Address, Collection } from '../../replica/ports.ts'
import { hasReferences, identifyResource } from './write-format.ts'

const renewEveryMs = 1_000
/** A writer that has crashed or paused holds up the others for this long. */
const leaseMs = 5_000
/** Nodes up to 0.5.0 never confirm that they have the write. */
const reservedMsMax = 120_000
/** What fits into one question. A write to more resources waits without asking. */
const askedMax = 3

export interface PeerQuestions {
  readonly self: () => Address
  /** Resolves with undefined if the peer does not answer. */
  readonly ask: (peer: Address, question: object) => Promise<unknown>
}

export interface ReservationsDeps {
  readonly collection: Pick<Collection, 'get' | 'peers'>
  readonly questions?: PeerQuestions | undefined
  readonly now: () => Now
  readonly delay: (ms: number) => Promise<void>
  readonly yieldEvery: YieldEvery
}

interface Notice {
  readonly reservedBy: Address
  readonly stamp: string
  /** Registers of the write, by which a peer can tell that it has arrived. */
  readonly witnesses: readonly string[]
}

/**
 * Storing and replicating a large write takes longer than its turn lasts. A peer that edited one of its flags in that
 * time would overwrite a part of it. So the writer reserves those flags at each peer until the write has arrived there.
 */
export class Reservations {
  readonly #deps: ReservationsDeps
  /** The flags and segments of this node's writes, by stamp. */
  readonly #own = new Map<string, Promise<ReadonlySet<string | undefined>>>()
  readonly #notices = new Map<string, Notice & { readonly untilMs: number }>()

  constructor(deps: ReservationsDeps) {
    this.#deps = deps
  }

  /** Call it as soon as a large write has its stamp. */
  reserve(stamp: string, changes: readonly { readonly key: string }[]): void {
    const { questions, yieldEvery } = this.#deps
    if (!questions) return
    const isWitness = ({ key }: { readonly key: string }) => hasReferences(key)
    const witnesses = [changes.find(isWitness), changes.findLast(isWitness)].flatMap((change) => change?.key ?? [])
    const notice: Notice = { reservedBy: questions.self(), stamp, witnesses }
    this.#own.set(stamp, yieldEvery(collectResources(changes)))
    void this.#renew(notice, questions)
  }

  async #renew(notice: Notice, questions: PeerQuestions): Promise<void> {
    const { collection, now, delay } = this.#deps
    const untilMs = now().monotonicMs + reservedMsMax
    const renewals = collection.peers().map(async ({ address }) => {
      while (this.#own.has(notice.stamp) && now().monotonicMs < untilMs) {
        const hasArrived = (await questions.ask(address, notice)) === true
        if (hasArrived) return
        await delay(renewEveryMs)
      }
    })
    await Promise.all(renewals)
    this.cancel(notice.stamp)
  }

  cancel(stamp: string): void {
    this.#own.delete(stamp)
  }

  /** True while a peer's large write is on its way here. */
  get hasAny(): boolean {
    for (const [stamp, notice] of this.#notices)
      if (notice.untilMs < this.#deps.now().monotonicMs || this.#hasArrived(notice)) this.#notices.delete(stamp)
    return this.#notices.size > 0
  }

  /** True if such a write may change the same flags or segments as these registers. */
  async cover(registerKeys: readonly string[]): Promise<boolean> {
    if (!this.hasAny) return false
    const resources = new Set<string>()
    for (const key of registerKeys) {
      const resource = identifyResource(key)
      if (resource !== undefined && resources.add(resource).size > askedMax) return true
    }
    if (resources.size === 0) return false
    const answers = Array.from(this.#notices.values(), ({ reservedBy, stamp }) =>
      this.#deps.questions?.ask(reservedBy, { isReserved: [...resources], stamp }),
    )
    return (await Promise.all(answers)).some((answer) => answer !== false)
  }

  /** Returns undefined for other questions. */
  answer(question: unknown): Promise<boolean> | boolean | undefined {
    if (!isObject(question) || typeof question.stamp !== 'string') return undefined
    const { stamp, isReserved, reservedBy, witnesses } = question
    if (Array.isArray(isReserved))
      return this.#own.get(stamp)?.then((own) => isReserved.some((resource) => own.has(resource))) ?? false
    if (typeof reservedBy !== 'string' || !Array.isArray(witnesses)) return undefined
    const untilMs = this.#deps.now().monotonicMs + leaseMs
    this.#notices.set(stamp, { reservedBy, stamp, witnesses: witnesses.map(String), untilMs })
    return !this.hasAny || !this.#notices.has(stamp)
  }

  #hasArrived({ stamp, witnesses }: Notice): boolean {
    return witnesses.every((key) => (this.#deps.collection.get(key)?.stamp ?? '') >= stamp)
  }
}

function* collectResources(changes: readonly { readonly key: string }[]): Steps<ReadonlySet<string | undefined>> {
  const resources = new Set<string | undefined>()
  for (const { key } of changes) {
    resources.add(identifyResource(key))
    yield
  }
  return resources
}
