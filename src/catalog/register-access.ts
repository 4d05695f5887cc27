import type { YieldEvery } from '../base/pauses/steps.ts'
import type { Flag, FlagDefinition, Segment, SegmentDefinition } from '../evaluation/model/model.ts'
import type { Compression } from './audit-log/entry-form.ts'
import type { ResourceModel } from './model/resource-model.ts'
import type { RegisterTableDeps, Tables } from './writes/register-table.ts'
import type { ApplyBatch } from './writes/types.ts'

/** The registers of the catalog, for data that does not fit into a table, such as proposals with their approvals. */
export interface RegisterAccess extends RegisterTableDeps, Pick<Tables, 'follow'> {
  readonly flags: ResourceModel<FlagDefinition, Flag>
  readonly segments: ResourceModel<SegmentDefinition, Segment>
  /** Writes flags and segments as they are stored: each part of a long segment is a segment of its own. */
  readonly applyBatch: ApplyBatch
  readonly yieldEvery: YieldEvery
  readonly compression: Compression
  /** SHA-256 as hex. */
  readonly sha256: (text: string) => string
}
