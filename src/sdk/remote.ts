import type { EvaluationContext } from '../evaluation/model/model.ts'
import { FlagReader } from './flag-reader.ts'
import type { AnyFlags, FlagTypes } from './flag-types.ts'
import { warnOfIgnored } from './ignored-options.ts'
import { type ClientOptions, type RulesetCache, resolveOptions } from './options.ts'
import { RemoteSession } from './remote-session.ts'
import type { Snapshot } from './snapshot-source.ts'

export { type ClientErrorCode, FlagsClientError } from './errors.ts'
export type { ClientEvents, ClientStatus } from './reports/client-events.ts'

/** The options of `FlagsClient`, except those for local evaluation. */
export interface RemoteOptions extends Omit<ClientOptions, 'private' | 'overrides' | 'bootstrap' | 'cache'> {
  /** The user of the page. */
  readonly context: EvaluationContext
  /** The values until a node responds: the snapshot of this user in a page that a server has rendered. */
  readonly bootstrap?: Snapshot | undefined
  /** Saves the last values for the next start with the same context. For apps that start without a connection. */
  readonly cache?: RulesetCache | undefined
}

/**
 * A browser client that works like `FlagsClient`, except that a node evaluates the flags for one user at a time, so the
 * rules never leave the server. Only `connect` and `setContext` use a context.
 */
export class RemoteFlagsClient<Flags extends FlagTypes<Flags> = AnyFlags> extends FlagReader<Flags> {
  readonly #session: RemoteSession

  private constructor(session: RemoteSession) {
    super(session)
    this.#session = session
  }

  /**
   * Resolves immediately with the values of `bootstrap` or `cache`, otherwise once a node has evaluated the flags, at
   * the latest after `timeoutMs`. The client then keeps trying: see `status` and the events. Rejects with TypeError for
   * invalid options.
   */
  static async connect<Flags extends FlagTypes<Flags> = AnyFlags>({
    context,
    bootstrap,
    ...options
  }: RemoteOptions): Promise<RemoteFlagsClient<Flags>> {
    try {
      // See `FlagsClient.connect`.
      if (process.env.NODE_ENV !== 'production') warnOfIgnored(options, ['private', 'overrides'])
    } catch {}
    const session = new RemoteSession(resolveOptions(options), { context, bootstrap })
    await session.start()
    return new RemoteFlagsClient<Flags>(session)
  }

  /** The user whose values the client returns. */
  get context(): EvaluationContext {
    return this.#session.context
  }

  /**
   * Changes the user, for example after a login. Resolves once a node has evaluated the flags for the new one. Rejects
   * with FlagsClientError if no node responds. The former values then apply until the next call or change.
   */
  setContext(context: EvaluationContext): Promise<void> {
    this.#session.setContext(context)
    return this.refresh()
  }

  /** Records an event of the user for experiments. Sent later, together with others. */
  override track(event: string, _context?: EvaluationContext, value?: number): void {
    super.track(event, this.context, value)
  }
}
