import { isObject } from '../base/is-object.ts'
import type { Evaluation, EvaluationContext, FlagDefinition } from '../evaluation/model/model.ts'
import { digitsOf } from '../evaluation/model/values/whole-numbers.ts'
import { Connection } from './connection/connection.ts'
import { type NodeApi, rejection, textOf } from './connection/node-api.ts'
import { objectIn } from './connection/response-body.ts'
import { FlagsClientError } from './errors.ts'
import { type Evaluable, evaluable } from './evaluable.ts'
import type { Settings } from './options.ts'
import type { ResultSource } from './result-source.ts'
import type { SavedContent } from './ruleset/cache-keeper.ts'
import { type Snapshot, snapshotFormat } from './snapshot-source.ts'

/** The result for one flag in OFREP. A failed evaluation has an `errorCode` and no reason. */
interface RemoteResult extends Omit<Partial<Evaluation>, 'variation'> {
  readonly key: string
  readonly variant?: string | undefined
  readonly metadata?: NonNullable<FlagDefinition['metadata']> & { readonly version?: string; readonly ruleId?: string }
}

interface RemoteResults {
  readonly flags: readonly RemoteResult[]
  readonly metadata: { readonly version?: string | undefined }
}

/** The results before a node responds. */
interface KnownResults extends RemoteResults {
  /** Identifies the context and the flags. */
  readonly of?: number
  readonly at: string | number
}

interface Start {
  readonly context: EvaluationContext
  readonly bootstrap?: Snapshot | undefined
}

/** Keeps the results for one user in sync with the nodes, which evaluate the flags. */
export class RemoteSession extends Connection implements ResultSource {
  readonly namespace: string
  readonly environment: string
  hasRuleset = false
  protected root: string | undefined
  /** Without definitions, events name only the changed flags. */
  protected readonly streamed: Readonly<Record<string, string>>
  context: EvaluationContext
  #etag: string | null | undefined
  #results: ReadonlyMap<string, RemoteResult> = new Map()
  /** The user of `#results`. */
  #resultsOf: EvaluationContext | undefined
  readonly #bootstrap: KnownResults | undefined
  /** The last results from a node, also for another user. */
  #saved: SavedContent | undefined

  /** Throws TypeError for an invalid snapshot. */
  constructor(settings: Settings, { context, bootstrap }: Start) {
    super(settings)
    this.#bootstrap = bootstrap && resultsIn(bootstrap)
    this.namespace = settings.namespace
    this.environment = settings.environment
    this.streamed = settings.selection
    this.context = context
  }

  find(key: string): Evaluable | undefined {
    const result = this.#results.get(key)
    return result && flagOf(result)
  }

  keys(): string[] {
    return [...this.#results.keys()].sort()
  }

  /** Known values apply immediately, and those of a node follow. */
  override async start(): Promise<void> {
    await this.restore((saved) => {
      this.#saved = saved
      if (!this.#bootstrap) this.#takeKnown(saved as unknown as KnownResults)
    })
    if (this.#bootstrap) this.#takeKnown(this.#bootstrap)
    const started = super.start()
    if (!this.hasRuleset) await started
  }

  #takeKnown(known: KnownResults): void {
    if ((known.of ?? this.#identity()) !== this.#identity()) return
    this.#take(known)
    this.freshAtMs = +new Date(known.at)
  }

  protected content(): SavedContent | undefined {
    return this.#saved
  }

  /** Returns FNV-1a of the context and the scope. A shared device must not show the values of the user before. */
  #identity(): number {
    const text = JSON.stringify([this.context, this.namespace, this.environment, this.streamed], digitsOf)
    return [...text].reduce((hash, one) => Math.imul(hash ^ one.charCodeAt(0), 0x01000193), 0x811c9dc5)
  }

  protected versionOf(key: string): string | undefined {
    return this.#results.get(key)?.metadata?.version
  }

  protected load(api: NodeApi, node: string, isWhole?: boolean): Promise<Headers> {
    const { context, assignments } = this
    const sent = assignments?.addTo(context) ?? context
    const request = {
      path: '/ofrep/v1/evaluate/flags',
      // With this parameter, the response has the header `Flags-Peers`.
      query: { ...this.streamed, ...(isWhole && { flagConfigEtag: '' }) },
      headers: { ...(this.#etag && !isWhole && { 'if-none-match': this.#etag }) },
      body: { context: sent },
    }
    return api.ask(node, request, async (response, idleTimeout) => {
      if (response.status !== 304) {
        if (!response.ok) throw await rejection(node, response)
        const received = parseResults(await textOf(response, idleTimeout), node)
        // The user may have changed in the meantime.
        if (context === this.context) {
          const results = { ...received, flags: this.#withNewer(received.flags, response.headers, isWhole) }
          this.#take(results, response.headers.get('etag'))
          if (sent !== context) assignments?.store(sent, results.flags)
          this.#saved = { ...results, of: this.#identity(), at: Date.now() }
          this.cache?.changed()
        }
      }
      return response.headers
    })
  }

  /** Returns the results of a node, with those that the client has of newer versions. */
  #withNewer(sent: readonly RemoteResult[], headers: Headers, isWhole?: boolean): readonly RemoteResult[] {
    const { newer } = this
    const knownHeaders = isWhole || headers.has('flags-stale') ? headers : undefined
    if (newer.accepts(knownHeaders)) return sent
    const isOff = (result?: RemoteResult) => result?.reason === 'DISABLED'
    // Only the result of a flag that is off applies to the next user too.
    const held = [...this.#results.values()].filter((result) => this.#resultsOf === this.context || isOff(result))
    return newer
      .merge(held, sent, ({ metadata }) => metadata?.version, knownHeaders)
      .map((result) => {
        const before = this.#results.get(result.key)
        // The version of a flag does not change with that of its prerequisite, which the node may lack.
        const isKept = newer.isAhead && isOff(before) && before?.metadata?.version === result.metadata?.version
        return (isKept && before) || result
      })
  }

  #take({ flags, metadata }: RemoteResults, etag?: string | null): void {
    this.#etag = etag
    this.#resultsOf = this.context
    const before = this.#results
    this.#results = new Map(flags.map((result) => [result.key, result]))
    this.root = metadata.version
    this.hasRuleset = true
    const keys = new Set([...before.keys(), ...this.#results.keys()])
    const changed = [...keys].filter((key) => isChanged(before.get(key), this.#results.get(key)))
    if (changed.length > 0) this.listeners.emit('change', changed)
  }
}

/** A snapshot has no metadata, so only the values can differ from it. */
function isChanged(before: RemoteResult | undefined, after: RemoteResult | undefined): boolean {
  const hasMetadata = before?.metadata && after?.metadata
  const compared = (result: RemoteResult | undefined) =>
    hasMetadata || !result ? result : [result.variant, result.value]
  return JSON.stringify(compared(before)) !== JSON.stringify(compared(after))
}

/** Throws TypeError for an invalid snapshot. */
function resultsIn({ format, flags, root, takenAt }: Snapshot): KnownResults {
  if (format !== snapshotFormat) throw new TypeError(`This is not a snapshot of format ${snapshotFormat}.`)
  const results = Object.entries(flags).map(([key, { variation, ...evaluation }]) => ({
    ...evaluation,
    key,
    variant: variation,
  }))
  return { flags: results, metadata: { version: root }, at: takenAt }
}

/** OFREP omits the value of a variation that is null. */
function flagOf({
  variant,
  value = variant && null,
  reason = 'ERROR',
  errorCode,
  errorDetails,
  metadata = {},
}: RemoteResult): Evaluable {
  const { version, ruleId, ...others } = metadata
  const failure = errorCode && { errorCode, errorDetails }
  return evaluable({ value, variation: variant, reason, ...(ruleId && { ruleId }), ...failure }, version, others)
}

/** Throws FlagsClientError for other content, such as a login page. */
function parseResults(text: string, node: string): RemoteResults {
  const results = objectIn(text)
  if (Array.isArray(results.flags) && isObject(results.metadata)) return results as unknown as RemoteResults
  throw new FlagsClientError('MALFORMED', `${node} does not return evaluations.`)
}
