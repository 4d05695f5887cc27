import type { Json } from '../../../evaluation/model/model.ts'

/*
 * Flags and segments as LaunchDarkly's server SDKs fetch them. `version` is missing, because it belongs to the
 * connection of an SDK.
 */

export interface Clause {
  /** Absent for `segmentMatch`. */
  readonly contextKind?: string
  /** A name, or a path such as `/device/os`. */
  readonly attribute: string
  readonly op: string
  readonly values: readonly Json[]
  readonly negate: boolean
}

/** What a percentage hashes: an attribute of a context of one kind. */
export interface Place {
  readonly contextKind: string
  readonly attribute: string
}

/** A rule of a segment. With a weight, in thousandths of a percent, it matches a share of the contexts. */
export interface SegmentRule {
  readonly id: string
  readonly clauses: readonly Clause[]
  readonly weight?: number
  readonly bucketBy?: string
  readonly rolloutContextKind?: string
}

export interface ExportedSegment {
  readonly key: string
  /** The hash of a percentage includes the key and the salt. */
  readonly salt: string
  readonly deleted: false
  readonly included: readonly string[]
  readonly excluded: readonly string[]
  readonly rules: readonly SegmentRule[]
}

/** What a rule or the fallthrough serves. */
export type Served = { readonly variation: number } | { readonly rollout: ExportedRollout }

export interface ExportedRollout {
  readonly contextKind: string
  readonly bucketBy: string
  /** Replaces the key and the salt of the flag in the hash. */
  readonly seed?: number
  /** Weights in thousandths of a percent. */
  readonly variations: readonly { readonly variation: number; readonly weight: number }[]
}

export interface ExportedFlag {
  readonly key: string
  readonly salt: string
  readonly on: boolean
  readonly deleted: false
  readonly variations: readonly Json[]
  readonly offVariation: number | null
  readonly targets: readonly []
  readonly contextTargets: readonly []
  readonly prerequisites: readonly { readonly key: string; readonly variation: number }[]
  readonly rules: readonly ({
    readonly id: string
    readonly clauses: readonly Clause[]
    /** Asks for an event for each evaluation that the rule decides. */
    readonly trackEvents: boolean
  } & Served)[]
  readonly fallthrough: Served
  readonly clientSide: boolean
  readonly clientSideAvailability: { readonly usingEnvironmentId: boolean; readonly usingMobileKey: boolean }
  readonly trackEvents: false
  readonly trackEventsFallthrough: boolean
  readonly debugEventsUntilDate: null
}
