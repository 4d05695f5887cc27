import { isObject } from '../../base/is-object.ts'
import { resourceKey } from '../../base/register-keys.ts'
import { collectReferences, type DefinitionSource } from '../../evaluation/model/dependents.ts'
import type { FlagDefinition, SegmentDefinition } from '../../evaluation/model/model.ts'

type Reference = readonly [kind: 'flag' | 'segment', namespace: string, key: string]

interface Skipping {
  /** The document, with its faulty parts. */
  readonly flags: readonly unknown[]
  readonly segments: readonly unknown[]
  /** The namespace of definitions that name none. */
  readonly namespace: string
  /** Keys of flags and segments that are no longer in the document. */
  readonly keys: readonly string[] | undefined
  /** Ids of the definitions that the import writes. */
  readonly written: ReadonlySet<string>
}

/**
 * Returns the stored definitions that a `replace` import neither writes nor deletes: those that are invalid in the
 * document, and everything they refer to.
 */
export function keptBy({ flags, segments, namespace, keys = [], written }: Skipping, stored: DefinitionSource) {
  const bare = keys.map((key) => ({ key }))
  const named = [
    ...[...flags, ...bare].flatMap((body) => readReference('flag', body, namespace)),
    ...[...segments, ...bare].flatMap((body) => readReference('segment', body, namespace)),
  ]
  const left = named.filter((name) => !written.has(resourceKey(...name)))
  const definitions = listDefinitions(new Set(left.map(([, home]) => home)), stored)
  const kept = new Set<string>()
  for (let next = left.pop(); next; next = left.pop()) {
    const [, home] = next
    const id = resourceKey(...next)
    const definition = definitions.get(id)
    if (kept.has(id) || !definition) continue
    kept.add(id)
    const references = collectReferences(definition)
    for (const key of references.flags) left.push(['flag', home, key])
    for (const key of references.segments) left.push(['segment', home, key])
  }
  return kept
}

function readReference(kind: Reference[0], body: unknown, namespace: string): Reference[] {
  const { key, namespace: own = namespace } = isObject(body) ? body : {}
  return typeof key === 'string' && typeof own === 'string' ? [[kind, own, key]] : []
}

function listDefinitions(namespaces: ReadonlySet<string>, stored: DefinitionSource) {
  const found = new Map<string, FlagDefinition | SegmentDefinition>()
  for (const namespace of namespaces) {
    for (const flag of stored.flags(namespace)) found.set(resourceKey('flag', namespace, flag.key), flag)
    for (const segment of stored.segments(namespace)) found.set(resourceKey('segment', namespace, segment.key), segment)
  }
  return found
}
