import type { DocumentFormat } from '../base/document-formats.ts'
import { isObject } from '../base/is-object.ts'

/**
 * Detects the format of a document by unique properties. Returns `flags` for unknown formats, because the errors of
 * that parser explain the expected structure.
 */
export function detectFormat(document: unknown): DocumentFormat {
  if (!isObject(document)) return 'flags'
  if (document.kind === 'FeatureFlag' || '$evaluators' in document) return 'flagd'
  if (Array.isArray(document.features) || Array.isArray(document.events)) return 'unleash'
  if (isLaunchDarkly(document)) return 'launchdarkly'
  if (isGoff(document)) return 'goff'
  if (isObject(document.flags)) return 'flagd'
  const [first] = Array.isArray(document.flags) ? (document.flags as unknown[]) : []
  return isObject(first) && 'variants' in first && 'state' in first ? 'flagd' : 'flags'
}

/**
 * A response of LaunchDarkly for server SDKs, of its REST API, a project that the command line combined, or a file of
 * `ldcli`.
 */
function isLaunchDarkly(document: Record<string, unknown>): boolean {
  const { flags, items } = document
  if ('flagsState' in document || (isObject(document.descriptions) && isObject(document.environments))) return true
  const isFlag = (value: unknown, property: string) =>
    isObject(value) && Array.isArray(value.variations) && property in value
  if (Array.isArray(items)) return items.some((item) => isFlag(item, 'environments'))
  // Deleted flags have no variations.
  return isObject(flags) && Object.values(flags).some((flag) => isFlag(flag, 'on'))
}

/** A file of GO Feature Flag maps keys to flags. Others of its entries can be faulty. */
function isGoff(document: Record<string, unknown>): boolean {
  const isOurs = ['flags', 'segments'].some((name) => name in document && !isGoffFlag(document[name]))
  return !isOurs && Object.values(document).some(isGoffFlag)
}

/** Before version 1, flags had the values `true`, `false` and `default`. */
function isGoffFlag(value: unknown): boolean {
  if (!isObject(value)) return false
  return (
    ('variations' in value && 'defaultRule' in value) || ['true', 'false', 'default'].every((name) => name in value)
  )
}

/**
 * Removes the entries of a GO Feature Flag file that only define a YAML anchor. They have no flag properties, and
 * aliases refer to them (`anchored`).
 */
export function withoutAnchors(document: unknown, anchored: ReadonlySet<string>): unknown {
  if (!isObject(document) || anchored.size === 0) return document
  const isAnchor = (key: string, value: unknown) => {
    return anchored.has(key) && !(isObject(value) && goffProperties.some((name) => name in value))
  }
  const rest = Object.fromEntries(Object.entries(document).filter(([key, value]) => !isAnchor(key, value)))
  return isGoff(rest) ? rest : document
}

const goffProperties = ['variations', 'defaultRule', 'targeting', 'disable', 'scheduledRollout']
