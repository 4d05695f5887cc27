import { isObject } from '../../base/is-object.ts'
import { importBytesMax, importedAtOnceMax } from '../../base/limits.ts'

/** The content of one import. */
export interface ImportDocument {
  readonly flags: readonly unknown[]
  readonly segments: readonly unknown[]
}

/** A part of a document that is written as a whole. */
export interface ImportPart extends ImportDocument {
  /** Definitions of earlier parts to which this one refers, directly or through others. */
  readonly needs: ImportDocument
}

interface Definition {
  readonly kind: 'flag' | 'segment'
  readonly content: unknown
  readonly bytes: number
  /** Names of flags and segments, as results of `toResourceId`. */
  readonly refersTo: readonly string[]
}

/** Keeps room for the punctuation of the document. */
const limits = { definitions: importedAtOnceMax, bytes: importBytesMax * 0.99 }

/**
 * Splits a document that exceeds the limits of one import, such as the export of a large mesh. Each part fits into an
 * import together with what it needs. Returns no parts for a document of another format.
 */
export function splitImport(document: unknown, most = limits): readonly ImportPart[] {
  if (!isObject(document)) return []
  const { flags = [], segments = [] } = document
  if (!Array.isArray(flags) || !Array.isArray(segments)) return []
  const byName = new Map<string, Definition>()
  // The node reports repeated keys.
  for (const [name, definition] of [...namedAs('segment', segments), ...namedAs('flag', flags)])
    byName.set(byName.has(name) ? `${name}|${byName.size}` : name, definition)
  const parts: GrowingPart[] = []
  for (const definition of inOrder(byName)) {
    const last = parts.at(-1)
    if (!last?.add(definition, byName, most)) parts.push(new GrowingPart(definition, byName))
  }
  return parts.map(({ own, needed }) => ({ ...buildDocument(own), needs: buildDocument(needed) }))
}

class GrowingPart {
  readonly own = new Set<Definition>()
  needed: ReadonlySet<Definition> = new Set()
  #bytes = 0

  constructor(first: Definition, byName: ReadonlyMap<string, Definition>) {
    this.add(first, byName, { definitions: Number.POSITIVE_INFINITY, bytes: Number.POSITIVE_INFINITY })
  }

  /** Returns false if the part would exceed the limits. */
  add(definition: Definition, byName: ReadonlyMap<string, Definition>, most: typeof limits): boolean {
    const added = new Set([definition])
    for (const one of added) {
      for (const name of one.refersTo) {
        const other = byName.get(name)
        if (other && !this.own.has(other) && !this.needed.has(other)) added.add(other)
      }
    }
    const bytes = [...added].reduce((sum, one) => sum + one.bytes, this.#bytes)
    if (this.own.size + this.needed.size + added.size > most.definitions || bytes > most.bytes) return false
    added.delete(definition)
    this.own.add(definition)
    if (added.size > 0) this.needed = new Set([...this.needed, ...added])
    this.#bytes = bytes
    return true
  }
}

function buildDocument(definitions: ReadonlySet<Definition>): ImportDocument {
  const contents = (kind: Definition['kind']) =>
    [...definitions].filter((one) => one.kind === kind).map(({ content }) => content)
  return { flags: contents('flag'), segments: contents('segment') }
}

function namedAs(kind: Definition['kind'], contents: readonly unknown[]): [string, Definition][] {
  return contents.map((content, index) => {
    const { namespace, key } = isObject(content) ? content : {}
    const refersTo: string[] = []
    const text = JSON.stringify(content, (name, value) => {
      if ((name === 'flag' || name === 'segment') && typeof value === 'string')
        refersTo.push(toResourceId(name, namespace, value))
      return value
    })
    const name = typeof key === 'string' ? toResourceId(kind, namespace, key) : `${kind}[${index}]`
    return [name, { kind, content, bytes: Buffer.byteLength(text) + 1, refersTo }]
  })
}

function toResourceId(kind: Definition['kind'], namespace: unknown = 'default', key: string): string {
  return `${kind}|${namespace}|${key}`
}

/**
 * Sorts definitions after those to which they refer. Circular references, which nodes reject, do not cause an endless
 * loop.
 */
function inOrder(byName: ReadonlyMap<string, Definition>): ReadonlySet<Definition> {
  const ordered = new Set<Definition>()
  const begun = new Set<Definition>()
  const add = (definition: Definition) => {
    if (begun.has(definition)) return
    begun.add(definition)
    for (const name of definition.refersTo) {
      const other = byName.get(name)
      if (other) add(other)
    }
    ordered.add(definition)
  }
  for (const definition of byName.values()) add(definition)
  return ordered
}
