import { isObject } from '../../base/is-object.ts'
import type { FlagDefinition, SegmentDefinition } from '../../evaluation/model/model.ts'
import { FlagsClientError } from '../errors.ts'

/** The newest format of `GET /ruleset` that this client reads. */
const formatKnown = 1

export type VersionedFlag = FlagDefinition & { readonly version?: string }
export type VersionedSegment = SegmentDefinition & { readonly version?: string }

/** The response of `GET /ruleset` and `GET /export`: all data for local evaluation. */
export interface RulesetDocument {
  readonly format?: number
  /** The version of the ruleset; missing in files without one. */
  readonly root?: string
  /** What the client sends with its next request. */
  readonly position?: string
  /** The stamp of a write that the client has and its node lacks. It can have deleted any earlier flag. */
  readonly ahead?: string
  readonly namespace?: string
  readonly environment?: string
  readonly flags: readonly VersionedFlag[]
  readonly segments?: readonly VersionedSegment[]
}

/** The changes since the version that the client has, with the keys of deleted flags and segments. */
export interface RulesetChange extends RulesetDocument {
  readonly removed: { readonly flags: readonly string[]; readonly segments: readonly string[] }
}

export function isChange(document: RulesetDocument): document is RulesetChange {
  return 'removed' in document
}

/** Parses a ruleset. Throws FlagsClientError for other content, such as a login page or truncated JSON. */
export function parseRuleset(text: string): RulesetDocument {
  let document: unknown
  try {
    document = JSON.parse(text)
  } catch {
    throw new FlagsClientError(
      'MALFORMED',
      `This is not a ruleset: it begins with ${JSON.stringify(text.slice(0, 60))}.`,
    )
  }
  return checkRuleset(document)
}

/**
 * Checks only the properties that the client needs for loading. The client compiles a flag at its first evaluation, so
 * that an invalid flag does not affect others. Throws FlagsClientError.
 */
export function checkRuleset(document: unknown): RulesetDocument {
  if (!isObject(document)) throw malformed('it is not an object')
  const { format = formatKnown, flags, segments = [], removed } = document
  if (typeof format !== 'number' || format > formatKnown) {
    const message = `The ruleset has the format ${format}. This client supports format ${formatKnown}. Upgrade the client.`
    throw new FlagsClientError('NEWER_FORMAT', message)
  }
  if (!Array.isArray(flags) || !flags.every((flag) => isKeyed(flag) && isObject(flag.variations)))
    throw malformed('`flags` must be a list of flags with `key` and `variations`')
  if (!Array.isArray(segments) || !segments.every(isKeyed))
    throw malformed('`segments` must be a list of segments with a `key`')
  if (removed !== undefined && !(isObject(removed) && Array.isArray(removed.flags) && Array.isArray(removed.segments)))
    throw malformed('`removed` must contain `flags` and `segments`')
  return document as unknown as RulesetDocument
}

function malformed(why: string): FlagsClientError {
  return new FlagsClientError('MALFORMED', `This is not a ruleset: ${why}.`)
}

function isKeyed(thing: unknown): thing is Record<string, unknown> {
  return isObject(thing) && typeof thing.key === 'string'
}
