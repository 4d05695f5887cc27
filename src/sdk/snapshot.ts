import { FlagReader } from './flag-reader.ts'
import type { AnyFlags, FlagTypes } from './flag-types.ts'
import { type Snapshot, SnapshotSource } from './snapshot-source.ts'

export type { Snapshot } from './snapshot-source.ts'

/**
 * Serves results from a snapshot embedded in a page. It works like `FlagsClient.fromSnapshot`, but leaves out the
 * networking and rule engine. Contexts are ignored.
 */
export class FlagsSnapshot<Flags extends FlagTypes<Flags> = AnyFlags> extends FlagReader<Flags> {
  /** Throws TypeError for an invalid snapshot. */
  constructor(snapshot: Snapshot) {
    super(new SnapshotSource(snapshot))
  }
}
