import type { DocumentFormat } from '../base/document-formats.ts'
import type { Scope } from '../base/scope.ts'
import type { Flag, RolloutAlgorithm } from '../evaluation/model/model.ts'
import type { ExportSource } from '../formats/export-source.ts'

/** The JSON of segments, by their key in a format. A document contains each of them once for all flags. */
export type SegmentTexts = ReadonlyMap<string, string>

export const noSegments: SegmentTexts = new Map()

/** Translates flags to a vendor's format. An item is one translated flag. */
export interface SdkTranslator<Item> {
  /** The server, for messages. */
  readonly server: string
  /** Omits flags that a merge of valid writes has made invalid, because a node returns an error for some contexts. */
  readonly omitsInvalid?: true
  /** Characters that SDKs accept by default. Flags with long lists are omitted if the document would exceed it. */
  readonly documentTextMax?: number
  /** Returns the flag in this format, or the reason why there is no equivalent. */
  translate(flag: Flag, scope: Scope, source: TranslationSource): Item | string
  /** Like `translate`, but contexts without a user ID may get the caller's default. For formats that require one. */
  translateForKnownUsers?(flag: Flag, scope: Scope, source: TranslationSource): Item | string
  /** Returns what SDKs receive of an item, without its segments. */
  serialize(item: Item): string
  /** Returns the characters that SDKs receive of an item, if responses expand its text. Default: its length. */
  measure?(item: Item): number
  /** Default: none. */
  getSegments?(item: Item): SegmentTexts
  /** Returns the flags without which SDKs evaluate this one incorrectly. Default: none. */
  listParents?(item: Item): readonly string[]
}

/** The flags and segments that a flag can refer to. */
export interface TranslationSource extends ExportSource {
  /** Returns the keys of all segments, sorted. The array stays the same until a segment is created or deleted. */
  segmentKeys(): readonly string[]
}

/** The format in which a vendor's SDKs fetch flags. */
export interface SdkFormat<Item = unknown> extends SdkTranslator<Item> {
  readonly name: Exclude<DocumentFormat, 'flags'>
  /** The algorithms of rollouts that it can express, the more common one first. */
  readonly algorithms: readonly RolloutAlgorithm[]
}
