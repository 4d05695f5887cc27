/** Maps changed flags or segments to their new version, or to null after a deletion. */
export type Versions = ReadonlyMap<string, string | null>

/** The changes in one namespace. */
export interface ChangedVersions {
  readonly flags: Versions
  readonly segments: Versions
}

/** A changed register. `value` is null after a deletion. */
export interface RegisterValue {
  readonly key: string
  /** The stamp of the register. '' if its tombstone has expired too. */
  readonly stamp: string
  readonly value: Uint8Array | null
  /** The stamp that the author replaced. Only stops need it. */
  readonly seen?: string
}

/** The changed flags and segments by namespace. */
export interface AppliedChange {
  readonly namespaces: ReadonlyMap<string, ChangedVersions>
}
