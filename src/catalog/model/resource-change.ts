import type { Warning } from '../../authoring/warnings/warning.ts'
import type { Flag, Provenance, Segment } from '../../evaluation/model/model.ts'

/** A change of a flag or segment. */
export interface ResourceChange {
  readonly kind: 'flag' | 'segment'
  readonly namespace: string
  readonly key: string
  /** The current definition, or null if there is none. */
  readonly before: object | null
  /** The new definition, or null for a deletion. */
  readonly after: object | null
}

/** A change of one flag or segment, as part of a larger write. */
export interface Revision {
  readonly kind: 'flag' | 'segment'
  readonly namespace: string
  readonly key: string
  /** Receives the current definition, and returns the new body, null to delete it, or undefined to keep it. */
  revise(stored: object | undefined): unknown
}

/** The numbers of changed flags and segments. */
export interface BatchReport {
  readonly created: number
  readonly updated: number
  readonly unchanged: number
  readonly deleted: number
  /** What the checks have adjusted or tolerated. A dry run adds the reasons for which the write would fail. */
  readonly warnings?: readonly Warning[]
  /** Only for a dry run. Absent if the write requires no approval. */
  readonly approvals?: readonly RequiredApproval[]
}

/** A protected environment that a write affects. */
export interface RequiredApproval {
  readonly namespace: string
  readonly environment: string
  /** Number of people. */
  readonly approvals: number
}

/** Returns a flag or segment without the properties that the server adds. */
export function withoutProvenance<T extends Flag | Segment>(resource: T): Omit<T, keyof Provenance> {
  const { version: _v, createdAt: _c, updatedAt: _u, updatedBy: _b, ...definition } = resource
  return definition
}
