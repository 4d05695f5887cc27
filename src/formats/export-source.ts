import type { FlagDefinition, SegmentDefinition } from '../evaluation/model/model.ts'

/** Finds flags and segments that an exported flag refers to. */
export interface ExportSource {
  /** Wall clock. Formats without schedules contain the settings at this time. */
  readonly nowMs: number
  flag(key: string): FlagDefinition | undefined
  segment(key: string): SegmentDefinition | undefined
}
