import { parseRegisterKey, resourceKey } from '../../base/register-keys.ts'
import type { SegmentDefinition, Targeting } from '../../evaluation/model/model.ts'
import {
  collectFlagReferences,
  collectSegmentReferences,
  noReferences,
  type References,
} from '../../evaluation/model/references.ts'
import { openEnvelope, unpackData } from '../../evaluation/ruleset/envelope.ts'
import type { RegisterValue, Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { identifyResource } from '../writes/write-format.ts'

/** True if a register refers to a flag or segment that is neither in the ruleset nor among the other registers. */
export function lacksReferences(
  registers: readonly RegisterValue[],
  ruleset: Pick<Ruleset, 'flag' | 'segment'>,
): boolean {
  const included = new Set(registers.map(({ key }) => identifyResource(key)))
  return registers.some(({ key, value }) => {
    const name = parseRegisterKey(key)
    if (!name || !value) return false
    const { flags, segments } = readReferences(name.kind, value)
    const isMissing = (kind: 'flag' | 'segment') => (other: string) =>
      !ruleset[kind](name.namespace, other) && !included.has(resourceKey(kind, name.namespace, other))
    return flags.keys().some(isMissing('flag')) || segments.keys().some(isMissing('segment'))
  })
}

function readReferences(kind: 'flag' | 'segment', value: Uint8Array): References {
  const envelope = openEnvelope(value)
  if (typeof envelope !== 'object') return noReferences
  try {
    const data = unpackData(envelope)
    return kind === 'flag'
      ? collectFlagReferences(data as Targeting)
      : collectSegmentReferences(data as SegmentDefinition)
  } catch {
    // The data has not been validated yet. The ruleset reports what it cannot read.
    return noReferences
  }
}
