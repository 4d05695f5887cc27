import { FlagsError } from '../../base/errors.ts'
import { importedAtOnceMax } from '../../base/limits.ts'

export interface Sections {
  readonly flags: readonly unknown[]
  readonly segments: readonly unknown[]
}

/** Returns the flags and segments of a document. Throws MALFORMED or LIMIT_EXCEEDED. */
export function documentSections(document: unknown): Sections {
  const example =
    'Expected {"flags": [...], "segments": [...]}, or a flagd, Unleash, GO Feature Flag or LaunchDarkly file.'
  if (document === undefined || document === null)
    throw new FlagsError('MALFORMED', 'The document is empty. Nothing was changed.')
  if (typeof document !== 'object' || Array.isArray(document)) {
    throw new FlagsError('MALFORMED', `The document is not a JSON object. ${example}`)
  }
  const { flags = [], segments = [], $schema: _, ...unknown } = document as Record<string, unknown>
  if ('apiVersion' in unknown && typeof unknown.kind === 'string') {
    const message = `Nothing was imported. The kind of a Kubernetes resource must be FeatureFlag or ConfigMap, not ${unknown.kind}.`
    throw new FlagsError('MALFORMED', message)
  }
  const faults = Object.keys(unknown).map((path) => ({ path, message: 'is not a known property' }))
  if (!Array.isArray(flags)) faults.push({ path: 'flags', message: 'must be a list' })
  if (!Array.isArray(segments)) faults.push({ path: 'segments', message: 'must be a list' })
  if (faults.length > 0) throw new FlagsError('MALFORMED', `The document has the wrong shape. ${example}`, { faults })
  const count = (flags as unknown[]).length + (segments as unknown[]).length
  if (count > importedAtOnceMax) {
    const message = `The document has ${count} flags and segments. The limit is ${importedAtOnceMax}. Nothing was stored. Split the document.`
    throw new FlagsError('LIMIT_EXCEEDED', message)
  }
  return { flags: flags as unknown[], segments: segments as unknown[] }
}
