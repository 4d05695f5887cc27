/** Where a contract with another program comes from. */
export interface Source {
  readonly name: string
  readonly url: string
  /** The version or commit, if the source has one. */
  readonly version?: string
  /** The day on which it was read, such as `2026-12-23`. */
  readonly read: string
}

/** Messages of a monitoring system by their meaning, each with a description. Texts are sent as they are. */
export interface AlertExamples {
  readonly problems: Readonly<Record<string, object | string>>
  /** Messages that must change nothing. */
  readonly others: Readonly<Record<string, object | string>>
  readonly tests?: Readonly<Record<string, object | string>>
}
