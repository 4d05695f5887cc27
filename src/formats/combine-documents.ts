import { isObject } from '../base/is-object.ts'
import { mapInSteps, type Steps } from '../base/pauses/steps.ts'
import { detectFormat } from './detect-format.ts'
import { readFlagdForm } from './json-logic/flagd-forms.ts'

/** What only segments have: a definition that stands alone is one by it. */
const segmentProperties = ['if', 'included', 'excluded']

/** True for Kubernetes resources that contain other documents. */
export function isCollection(document: unknown): boolean {
  if (!isObject(document)) return false
  return (document.kind === 'ConfigMap' && isObject(document.data)) || isList(document)
}

function isList({ kind, items }: Record<string, unknown>): boolean {
  return typeof kind === 'string' && kind.endsWith('List') && Array.isArray(items)
}

/** Unwraps Kubernetes ConfigMaps and lists. Other documents pass through unchanged. */
export function unwrapResources(document: unknown, read: (text: string) => unknown[]): unknown[] {
  if (!isObject(document) || !isCollection(document)) return [document]
  const { data, items } = document
  if (Array.isArray(items)) return items.flatMap((item) => unwrapResources(item, read))
  const entries = Object.values(data as object).flatMap((text) => read(String(text)))
  // A ConfigMap with settings of a program, such as `LOG_LEVEL: info`, stays a resource.
  return entries.length > 0 && entries.every((entry) => typeof entry !== 'object') ? [document] : entries
}

/**
 * Filters out Kubernetes resources without flags, such as a Deployment, with a warning for each. Keeps any that looks
 * like a misspelled FeatureFlag, because its flags would otherwise go missing.
 */
export function withoutOtherResources(all: readonly unknown[]): { documents: unknown[]; warnings: string[] } {
  const isOther = (one: unknown): one is Record<string, unknown> =>
    isObject(one) &&
    'apiVersion' in one &&
    typeof one.kind === 'string' &&
    !/^featureflags?(?:configuration)?$/i.test(one.kind) &&
    !['flags', 'segments', 'key'].some((name) => name in one) &&
    !(isObject(one.spec) && 'flagSpec' in one.spec)
  const warnings = all.filter(isOther).map(({ kind, metadata }) => {
    const name = isObject(metadata) && typeof metadata.name === 'string' ? ` "${metadata.name}"` : ''
    return `the Kubernetes resource ${kind}${name} was ignored, because it has no flags`
  })
  return { documents: all.filter((one) => !isOther(one)), warnings }
}

/** Merges several documents of the same format. Throws if they cannot be merged. */
export function combineDocuments(documents: readonly unknown[]): unknown {
  const present = documents.filter((document) => document !== null && document !== undefined)
  if (present.length < 2) return present[0]
  const other = present.find((one) => isObject(one) && 'apiVersion' in one && detectFormat(one) === 'flags')
  if (isObject(other))
    throw new Error(`it contains the Kubernetes resource ${other.kind}, which has no flags: remove it`)
  const formats = new Set(present.map(detectFormat))
  const [format] = formats
  if (formats.size > 1 || format === 'unleash' || format === 'launchdarkly')
    throw new Error(`it has ${present.length} separate documents: import one at a time`)
  if (format === 'flagd') {
    const specs = present.map((document) => readFlagdForm(document).document as Record<string, unknown>)
    return {
      flags: joined(specs.map(flagsWithMetadata)),
      $evaluators: joined(specs.map((spec) => spec.$evaluators)),
    }
  }
  if (format === 'goff') return joined(present)
  const lists = present.map(extractDefinitions)
  return { flags: lists.flatMap(({ flags }) => flags), segments: lists.flatMap(({ segments }) => segments) }
}

/** Returns the flags of a flagd document, each with the metadata of the document. */
function flagsWithMetadata({ flags, metadata }: Record<string, unknown>): unknown {
  if (!isObject(flags) || !isObject(metadata)) return flags
  const described = Object.entries(flags).map(([key, flag]) => {
    return [key, isObject(flag) ? { ...flag, metadata: { ...metadata, ...(flag.metadata as object) } } : flag]
  })
  return Object.fromEntries(described)
}

function joined(maps: readonly unknown[]): Record<string, unknown> {
  const all = new Map<string, unknown>()
  for (const [key, value] of maps.flatMap((map) => Object.entries(isObject(map) ? map : {}))) {
    if (all.has(key)) throw new Error(`two documents define "${key}"`)
    all.set(key, value)
  }
  return Object.fromEntries(all)
}

/** Extracts the flags and segments from a document, a list of flags or a single definition. */
function extractDefinitions(document: unknown): { readonly flags: unknown[]; readonly segments: unknown[] } {
  if (Array.isArray(document)) return { flags: document, segments: [] }
  const { flags = [], segments = [], key } = document as Record<string, unknown>
  if (key === undefined) return { flags: [flags].flat(), segments: [segments].flat() }
  const isSegment = segmentProperties.some((name) => Object.hasOwn(document as object, name))
  return isSegment ? { flags: [], segments: [document] } : { flags: [document], segments: [] }
}

/** Wraps a list of flags or a single definition in a document. Anything else is returned unchanged. */
export function wrapInDocument(document: unknown): unknown {
  const isList = Array.isArray(document) && document.length > 0 && document.every(isObject)
  return isList || (isObject(document) && 'key' in document) ? extractDefinitions(document) : document
}

/** Removes `$schema`, and YAML keys without a value (`description:`). */
export function* withoutEmpty(document: unknown): Steps<unknown> {
  if (!isObject(document)) return document
  const { $schema: _, ...rest } = document
  const lists: [string, unknown][] = []
  for (const [name, list] of Object.entries(rest))
    if (list !== null) lists.push([name, Array.isArray(list) ? yield* mapInSteps(list, withValues) : list])
  return Object.fromEntries(lists)
}

/** Without them, a flag that is on serves all users. So an empty one, as from a missing variable, is an error. */
const percentages = ['rolloutPercentage', 'rollout_percentage']

function withValues(definition: unknown): unknown {
  if (!isObject(definition)) return definition
  const kept = Object.entries(definition).filter(([name, value]) => value !== null || percentages.includes(name))
  if (!isObject(definition.environments)) {
    return kept.length === Object.keys(definition).length ? definition : Object.fromEntries(kept)
  }
  const environments = Object.entries(definition.environments).map(([name, own]) => [name, withValues(own ?? {})])
  return { ...Object.fromEntries(kept), environments: Object.fromEntries(environments) }
}
