import type { Json } from '../evaluation/model/model.ts'
import { FlagReader } from './flag-reader.ts'
import type { AnyFlags, FlagTypes, KeyOf, ValueOf } from './flag-types.ts'
import { warnOfIgnored, warnOfOverrides } from './ignored-options.ts'
import { type ClientOptions, resolveOptions } from './options.ts'
import { Session } from './session.ts'
import { type Snapshot, SnapshotSource, snapshotFormat } from './snapshot-source.ts'

/**
 * Evaluates flags locally, and keeps its ruleset in sync with the cluster. Pass the types from `flags-mesh types` as
 * `Flags` to turn unknown keys into compile errors.
 */
export class FlagsClient<Flags extends FlagTypes<Flags> = AnyFlags> extends FlagReader<Flags> {
  /**
   * Resolves once a node has responded, at the latest after `timeoutMs`. Resolves earlier if no node responds and there
   * is a ruleset from `cache` or `bootstrap`. The client then keeps trying: see `status` and the events. Rejects with
   * TypeError for invalid options.
   */
  static async connect<Flags extends FlagTypes<Flags> = AnyFlags>(options: ClientOptions): Promise<FlagsClient<Flags>> {
    try {
      // Bundlers replace this expression. Pages in production do not download the check.
      if (process.env.NODE_ENV !== 'production') warnOfIgnored(options)
    } catch {
      // A page without a bundler has no `process`.
    }
    const session = new Session(resolveOptions(options))
    await session.start()
    try {
      if (process.env.NODE_ENV !== 'production') warnOfOverrides(options.overrides, session)
    } catch {}
    return new FlagsClient<Flags>(session)
  }

  /** Returns a client for tests and local development. It serves these values to everyone, and discards events. */
  static fixed<Flags extends FlagTypes<Flags> = AnyFlags>(
    values: NoInfer<{ readonly [Key in KeyOf<Flags>]?: ValueOf<Flags, Key> }>,
  ): FlagsClient<Flags> {
    const flags = Object.fromEntries(
      Object.entries(values).map(([key, value]) => [
        key,
        { value: value as Json, variation: 'fixed', reason: 'STATIC' } as const,
      ]),
    )
    const takenAt = new Date().toISOString()
    const source = new SnapshotSource({
      format: snapshotFormat,
      takenAt,
      namespace: 'default',
      environment: 'default',
      flags,
    })
    source.refuseEvent = () => undefined
    return new FlagsClient<Flags>(source)
  }

  /**
   * Creates a client that answers from a snapshot without a node, for the page that contains it. Contexts have no
   * effect. Throws TypeError for an invalid snapshot.
   */
  static fromSnapshot<Flags extends FlagTypes<Flags> = AnyFlags>(snapshot: Snapshot): FlagsClient<Flags> {
    return new FlagsClient<Flags>(new SnapshotSource(snapshot))
  }
}
