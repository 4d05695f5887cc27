import type { Now } from '../../base/clock.ts'
import { isObject } from '../../base/is-object.ts'
import type { Mesh } from '../../mesh/mesh.ts'
import type { Address, Collection } from '../../replica/ports.ts'
import { readRestoreMarker } from '../../replica/restore-marker.ts'

/** Restored nodes repeat their notice every few seconds. Once they stop, the returning node serves again. */
const noticeMs = 10_000
const advice =
  'If they are lost for good, restart it with --rejoin. If the restore was a drill, stop the restored nodes.'

export interface QuarantineDeps {
  readonly mesh: Pick<Mesh, 'questions'>
  readonly rules: Pick<Collection, 'copyFrom' | 'get'>
  readonly now: () => Now
}

/**
 * A node that returns after a restore, but without its former peers, cannot tell a disaster from a drill. Quarantine
 * is safe in both cases: the restored nodes copy its changes and send it none of theirs, and it serves nothing.
 */
export class Quarantine {
  readonly #deps: QuarantineDeps
  /** On a restored node: each returning node's latest root, and the last one that was copied. */
  readonly #nodes = new Map<Address, { root: string; copiedRoot?: string }>()
  /** On a returning node: the last notice that it has received. */
  #notice: { readonly restoredWallMs: number; readonly untilMs: number } | undefined

  constructor(deps: QuarantineDeps) {
    this.#deps = deps
  }

  /** Starts or extends a returning node's quarantine. */
  async impose(address: Address, root: string): Promise<void> {
    const { mesh, rules, now } = this.#deps
    const node = this.#nodes.getOrInsert(address, { root })
    // The notice comes first, because a starting node would become ready at the end of the sync.
    const hasNotice = (await mesh.questions.ask(address, { quarantinedBy: this.#restoredWallMs() })) === true
    if (hasNotice && node.copiedRoot !== root && rules.copyFrom(now(), address)) node.root = root
  }

  lift(address: Address): void {
    this.#nodes.delete(address)
  }

  includes(address: Address): boolean {
    return this.#nodes.has(address)
  }

  onSynced(address: Address): void {
    const node = this.#nodes.get(address)
    if (node) node.copiedRoot = node.root
  }

  /** Returns undefined for other questions. */
  answer(question: unknown): true | undefined {
    if (!isObject(question) || typeof question.quarantinedBy !== 'number') return undefined
    this.#notice = { restoredWallMs: question.quarantinedBy, untilMs: this.#deps.now().monotonicMs + noticeMs }
    return true
  }

  /** Returns why this node must not serve, if it is quarantined itself. */
  reason(): string | undefined {
    if (!this.#notice) return undefined
    const { restoredWallMs, untilMs } = this.#notice
    if (this.#deps.now().monotonicMs < untilMs && this.#restoredWallMs() < restoredWallMs)
      return `A backup was restored while this node was down, so it is waiting for its unreachable members and seeds. ${advice}`
    this.#notice = undefined
    return undefined
  }

  hints(): readonly string[] {
    const explain = (address: Address) =>
      `The node at ${address} has returned after the restore, and is waiting for its unreachable members and seeds. ${advice}`
    return [this.reason() ?? [], ...this.#nodes.keys().map(explain)].flat()
  }

  #restoredWallMs(): number {
    return readRestoreMarker(this.#deps.rules)?.restoredWallMs ?? 0
  }
}
