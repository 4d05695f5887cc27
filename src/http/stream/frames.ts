import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { missedFramesMax, streamFrameBytesMax } from '../../base/limits.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { ChangedVersions } from '../../evaluation/ruleset/versions.ts'
import { restrictRuleset } from '../access/restrict-ruleset.ts'
import { rulesetFormat, type ViewedScope, viewChange } from '../views/ruleset-view.ts'
import type { RecentChanges } from './recent-changes.ts'
import { eventFrame } from './sse.ts'

/** The recipient of a frame. */
export interface Reader {
  readonly dialect: DialectName
  readonly namespace: string
  /** True for browser keys, which do not receive all flags. */
  readonly forPage: boolean
  /** Adds the changed definitions as in this environment, if they fit a frame. See `GET /ruleset?since=`. */
  readonly definitionsOf?: Omit<ViewedScope, 'namespace'> | undefined
}

/** The event format for one kind of client. */
interface Dialect {
  /** Sent to a client that does not report what it has seen. undefined sends nothing. */
  greeting(root: string): Buffer | undefined
  /** Reports a change of the namespace. `ruleset` contains the changed definitions for clients that requested them. */
  changed(root: string, change: ChangedVersions, ruleset?: object): Buffer
  /** Sent if the changes do not fit a frame, or this node no longer remembers all of them. */
  resync(root: string): Buffer
  /** Asks a client to confirm that it has applied everything before. */
  question(text: string, root: string): string
}

const native: Dialect = {
  greeting: () => undefined,
  changed: (root, { flags, segments }, ruleset) =>
    eventFrame('change', root, {
      flags: Object.fromEntries(flags),
      segments: Object.fromEntries(segments),
      root,
      ruleset,
    }),
  resync: (root) => eventFrame('resync', root, { root }),
  // Without an id, because clients resume after the last change.
  question: (text) => `event: confirm\ndata: {"confirm":"${text}"}\n\n`,
}

// OpenFeature clients evaluate first and then open the stream. The greeting makes them evaluate again, which returns
// the changes in between or a 304.
const refetch = (root: string) => eventFrame('message', root, { type: 'refetchEvaluation', etag: root })
const ofrep: Dialect = {
  greeting: refetch,
  changed: refetch,
  resync: refetch,
  // The client returns the entity tag with its next evaluation. See `splitEventEtag`.
  question: (text, root) => refetch(`${root}${questionMark}${text}`).toString(),
}
const questionMark = '~'

/** Splits the ETag of an OpenFeature event into the root hash and a confirmation request. */
export function splitEventEtag(etag: string): readonly [root: string, question: string | undefined] {
  const [root = '', question] = etag.split(questionMark)
  return [root, question]
}

/** For stream tokens, which may reveal only the keys of changed flags and the time. */
const keysOnly: Dialect = {
  ...native,
  changed: (root, { flags }) => native.changed(root, { flags, segments: new Map() }),
}

const dialects = { native, keysOnly, ofrep }
export type DialectName = keyof typeof dialects

/** Maximum changed flags and segments. Each takes a key and a version, so more never fit a frame. */
const changedMax = streamFrameBytesMax / 32
/** Maximum definitions in a frame. With more, the node does not check whether they fit. */
const definitionsMax = 16
/** Maximum remembered kinds of readers. Clients can invent environments and selections. */
const readersMax = 1_000

/**
 * Creates the frames for event streams. Thousands of streams receive the same change, so each frame is created once and
 * shared.
 */
export interface Frames {
  greeting(dialect: DialectName): Buffer | undefined
  /** Returns the root to pass to `missed` later, for a client that has received everything. */
  newest(): string
  question(dialect: DialectName, text: string): string
  /** Returns an equal reader that other streams already use, if there is one. `missed` is faster with it. */
  shared(reader: Reader): Reader
  /** Returns the frame for a client that has last seen the root `lastSeen`, or undefined if it has missed nothing. */
  missed(reader: Reader, lastSeen: string): Buffer | undefined
  /** Returns the frame that makes a client load its flags. */
  resync(dialect: DialectName): Buffer
  /** Returns what a frame of `missed` says about the changes. */
  classifyFrame(frame: Buffer): 'definitions' | 'versions' | 'nothing'
}

export function createFrames(catalog: Pick<Catalog, 'root' | 'ruleset'>, recent: RecentChanges): Frames {
  /** Keyed by reader and last seen root, which are equal for most clients. */
  const missedFrames = new BoundedCache<string, Buffer | null>(missedFramesMax)
  const readers = new BoundedCache<string, Reader>(readersMax)
  const contents = new WeakMap<Buffer, 'definitions' | 'versions'>()
  let missedRoot = ''
  /** The last result, which most clients share. */
  let latest: { readonly reader: Reader; readonly lastSeen: string; readonly frame: Buffer | undefined } | undefined

  /**
   * Returns the cache key of a reader. Clients can invent environments, so those that no flag names share the key of
   * the default one.
   */
  function toCacheKey({ dialect, namespace, forPage, definitionsOf }: Reader): string {
    if (definitionsOf === undefined) return `${dialect} ${namespace} ${forPage}`
    const environment = catalog.ruleset.environment(namespace, definitionsOf.environment)
    const { private: isPrivate, authors, schema, selection } = definitionsOf
    return `${dialect} ${namespace} ${environment} ${forPage} ${isPrivate} ${authors} ${schema} ${JSON.stringify(selection) ?? ''}`
  }

  function buildFrame(reader: Reader, root: string, change: ChangedVersions): Buffer | undefined {
    const count = change.flags.size + change.segments.size
    if (count === 0) return undefined
    const dialect = dialects[reader.dialect]
    if (count > changedMax) return dialect.resync(root)
    const definitions = collectDefinitions(reader, change)
    const frame = dialect.changed(root, change, definitions)
    if (dialect !== ofrep) contents.set(frame, definitions ? 'definitions' : 'versions')
    return frame.length > streamFrameBytesMax ? dialect.resync(root) : frame
  }

  /** Returns undefined if the reader does not want definitions, or if they do not fit. The client then fetches them. */
  function collectDefinitions(reader: Reader, change: ChangedVersions): object | undefined {
    const { namespace, forPage, definitionsOf } = reader
    if (definitionsOf === undefined || change.flags.size + change.segments.size > definitionsMax) return undefined
    const environment = catalog.ruleset.environment(namespace, definitionsOf.environment)
    const viewed = { ...definitionsOf, namespace, environment }
    const { removed, flags, segments } = viewChange(
      restrictRuleset(catalog.ruleset, { browser: forPage }),
      viewed,
      change,
    )
    const ruleset = { format: rulesetFormat, root: catalog.root(), removed, flags: [...flags], segments: [...segments] }
    return JSON.stringify(ruleset).length > streamFrameBytesMax / 2 ? undefined : ruleset
  }

  return {
    newest: recent.newest,
    question: (dialect, text) => dialects[dialect].question(text, recent.current()),
    greeting: (dialect) => dialects[dialect].greeting(recent.current()),
    resync: (dialect) => dialects[dialect].resync(recent.current()),
    classifyFrame: (frame) => contents.get(frame) ?? 'nothing',

    shared(reader) {
      const name = JSON.stringify(reader)
      const known = readers.get(name)
      if (known) return known
      readers.set(name, reader)
      return reader
    },

    missed(reader, lastSeen) {
      const root = recent.current()
      if (root === missedRoot && latest?.reader === reader && latest.lastSeen === lastSeen) return latest.frame
      if (root !== missedRoot) missedFrames.clear()
      missedRoot = root
      const name = `${toCacheKey(reader)} ${lastSeen}`
      let frame = missedFrames.get(name)
      if (frame === undefined) {
        const change = recent.since(lastSeen, reader.namespace, reader.forPage)
        frame = change ? (buildFrame(reader, root, change) ?? null) : dialects[reader.dialect].resync(root)
        missedFrames.set(name, frame)
      }
      latest = { reader, lastSeen, frame: frame ?? undefined }
      return latest.frame
    },
  }
}
