import { isObject } from '../base/is-object.ts'
import { assignedAttribute } from '../evaluation/model/existing-users.ts'
import type { Evaluation, EvaluationContext, FlagDefinition } from '../evaluation/model/model.ts'
import { replaceNonJson } from '../evaluation/model/values/whole-numbers.ts'
import { checksum } from './checksum.ts'
import { Connection } from './connection/connection.ts'
import type { NodeRequest } from './connection/node-api.ts'
import { parseObject } from './connection/response-body.ts'
import { FlagsClientError } from './errors.ts'
import { createConstantFlag, type Evaluable } from './evaluable.ts'
import type { Settings } from './options.ts'
import type { ResultSource } from './result-source.ts'
import type { SavedContent } from './ruleset/cache-keeper.ts'
import type { RulesetDocument } from './ruleset/ruleset-document.ts'
import { type Snapshot, snapshotFormat } from './snapshot-source.ts'

/** The result for one flag in OFREP. A failed evaluation has an `errorCode` and no reason. */
interface RemoteResult extends Omit<Partial<Evaluation>, 'variation'> {
  readonly key: string
  readonly variant?: string | undefined
  readonly metadata?: NonNullable<FlagDefinition['metadata']> & { readonly version?: string; readonly ruleId?: string }
}

interface RemoteResults extends Pick<RulesetDocument, 'position' | 'ahead'> {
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
  readonly #selection: Readonly<Record<string, string>>
  context: EvaluationContext
  /** Counts the changes of the context. */
  #contexts = 0
  #results: ReadonlyMap<string, RemoteResult> = new Map()
  /** The value of `#contexts` for `#results`. */
  #resultsOf = 0
  readonly #bootstrap: KnownResults | undefined
  /** The last results from a node, also for another user. */
  #saved: SavedContent | undefined

  /** Throws TypeError for an invalid snapshot. */
  constructor(settings: Settings, { context, bootstrap }: Start) {
    super(settings)
    this.#bootstrap = bootstrap && readSnapshot(bootstrap)
    this.namespace = settings.namespace
    this.environment = settings.environment
    this.#selection = settings.selection
    this.context = context
  }

  find(key: string): Evaluable | undefined {
    const result = this.#results.get(key)
    return result && toEvaluable(result)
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
    return checksum(JSON.stringify([this.context, this.namespace, this.environment, this.#selection], replaceNonJson))
  }

  setContext(context: EvaluationContext): void {
    this.context = context
    this.#contexts++
  }

  get subject(): string {
    return `${this.#contexts} ${this.assignments?.addTo(this.context)[assignedAttribute]}`
  }

  request(kind: 'poll' | 'stream'): NodeRequest {
    const query = this.#selection
    // Nodes of earlier releases send no position, and their streams only announce changes.
    if (kind === 'stream' && !this.position) return { path: '/stream', query }
    const body = { context: this.assignments?.addTo(this.context) ?? this.context }
    return { path: kind === 'poll' ? '/ofrep/v1/evaluate/flags' : '/stream/results', query, body }
  }

  async prepare(text: string): Promise<() => void> {
    const sent = parseResults(text)
    return () => {
      const { context, assignments } = this
      const results = sent.ahead ? { ...sent, flags: this.#withNewer(sent.flags, sent.ahead) } : sent
      const asked = assignments?.addTo(context) ?? context
      if (asked !== context) assignments?.store(asked, results.flags)
      this.#saved = { ...results, of: this.#identity(), at: Date.now() }
      this.#take(results)
      this.cache?.changed()
    }
  }

  /** Takes only newer flags and switch-offs from a node that lacks a write, which can also concern a segment. */
  #withNewer(sent: readonly RemoteResult[], ahead: string): readonly RemoteResult[] {
    const isOff = (result: RemoteResult) => result.reason === 'DISABLED'
    const readVersion = (result: RemoteResult | undefined) => (result ? `${result.metadata?.version ?? ''}` : ahead)
    // Only the result of a flag that is off applies to the next user too.
    const merged = new Map([...this.#results].filter(([, held]) => this.#resultsOf === this.#contexts || isOff(held)))
    for (const result of sent) {
      const held = this.#results.get(result.key)
      const isNewer = isOff(result) ? readVersion(result) >= readVersion(held) : readVersion(result) > readVersion(held)
      if (isNewer || (held && !merged.has(result.key))) merged.set(result.key, result)
    }
    return [...merged.values()]
  }

  #take({ flags, metadata, position }: RemoteResults): void {
    this.position = position
    this.#resultsOf = this.#contexts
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
function readSnapshot({ format, flags, root, takenAt }: Snapshot): KnownResults {
  if (format !== snapshotFormat) throw new TypeError(`This is not a snapshot of format ${snapshotFormat}.`)
  const results = Object.entries(flags).map(([key, { variation, ...evaluation }]) => ({
    ...evaluation,
    key,
    variant: variation,
  }))
  return { flags: results, metadata: { version: root }, at: takenAt }
}

/** OFREP omits the value of a variation that is null. */
function toEvaluable({
  variant,
  value = variant && null,
  reason = 'ERROR',
  errorCode,
  errorDetails,
  metadata = {},
}: RemoteResult): Evaluable {
  const { version, ruleId, ...others } = metadata
  const failure = errorCode && { errorCode, errorDetails }
  return createConstantFlag(
    { value, variation: variant, reason, ...(ruleId && { ruleId }), ...failure },
    version,
    others,
  )
}

/** Throws FlagsClientError for other content, such as a login page. */
function parseResults(text: string): RemoteResults {
  const results = parseObject(text)
  if (Array.isArray(results.flags) && isObject(results.metadata)) return results as unknown as RemoteResults
  throw new FlagsClientError('MALFORMED', 'The node does not return evaluations.')
}
