import type { Logger } from 'pino'
import { FlagsError } from '../base/errors.ts'
import { recentDeletionMs } from '../base/register.ts'
import { parseRegisterKey } from '../base/register-keys.ts'
import type { Address, Collection, ReplicaEvent } from '../replica/ports.ts'

const namedMax = 5

export interface OldCopyDeps {
  readonly rules: Pick<Collection, 'peers'>
  /** How long the data had been unused before this start. */
  readonly unusedMs: number
  readonly isStarting: () => boolean
  readonly logger: Pick<Logger, 'error'>
}

/**
 * Handles data that is too old to merge with a peer (see `DeletionHorizon`). A node that started on an old copy exits,
 * because it might accept revoked keys. A node whose data was in use keeps running, so that one stray peer cannot take
 * down a cluster.
 */
export class OldCopyWatch {
  readonly #deps: OldCopyDeps
  readonly #refusal = Promise.withResolvers<FlagsError>()
  readonly #reasons = new Map<Address, string>()

  constructor(deps: OldCopyDeps) {
    this.#deps = deps
  }

  /** Resolves with the reason if the node must end. */
  get refusal(): Promise<FlagsError> {
    return this.#refusal.promise
  }

  onEvent(event: ReplicaEvent): void {
    if (event.type === 'synced') this.#reasons.delete(event.with)
    if (event.type !== 'too-old') return
    const { unusedMs, isStarting, logger } = this.#deps
    const reason = explain(event.peer, event.doubtful)
    if (!this.#reasons.has(event.peer)) logger.error({ member: event.peer, reason }, 'cannot merge with a peer')
    this.#reasons.set(event.peer, reason)
    if (isStarting() || unusedMs > recentDeletionMs) this.#refusal.resolve(new FlagsError('NOT_READY', reason))
  }

  hints(): readonly string[] {
    return this.#deps.rules.peers().flatMap(({ address }) => this.#reasons.get(address) ?? [])
  }
}

function explain(peer: Address, registerKeys: readonly string[]): string {
  const names = [...new Set(registerKeys.map(describeRegister))].sort()
  const rest = names.length > namedMax ? ` and ${names.length - namedMax} more` : ''
  return (
    `This node's data is too old to merge with ${peer}, which lacks ${names.slice(0, namedMax).join(', ')}${rest}. ` +
    'It may have deleted them, because version 0.4.0 and earlier forget deletions after 30 days. Nothing was removed. ' +
    'To join that cluster, start this node with an empty data directory. To use this data, start it without those peers.'
  )
}

function describeRegister(registerKey: string): string {
  const name = parseRegisterKey(registerKey)
  return name ? `${name.kind} ${name.namespace}/${name.key}` : registerKey.replaceAll('|', ' ')
}
