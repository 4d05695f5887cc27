import type { FastifyRequest } from 'fastify'
import { yieldEvery } from '../../base/pauses/yield-every.ts'
import type { EvaluationContext } from '../../evaluation/model/model.ts'
import { restrictRuleset } from '../access/restrict-ruleset.ts'
import { joinWarnings } from '../add-warning.ts'
import { notePoll, openBulk } from '../evaluation/all-flags.ts'
import { createBulkEvaluation } from '../evaluation/bulk-evaluation.ts'
import type { ClientRequest, ClientServices, Continuation } from '../evaluation/client-route.ts'
import { evaluationHeaders, toClientRequest } from '../evaluation/client-route.ts'
import { compressForApps, isApp } from '../evaluation/compress-for-apps.ts'
import { ofrepWarnings, readOfrepContext } from '../evaluation/ofrep-content.ts'
import { ofrepFormat } from '../evaluation/ofrep-format.ts'
import { selectionWarning } from '../evaluation/warnings.ts'
import { WorkBudget } from '../evaluation/work-budget.ts'
import { encodeOwnFrame } from '../stream/gzip-frames.ts'
import { returnBuffer } from '../transport/body-buffers.ts'
import type { Selection } from '../views/selection.ts'
import { readSelection } from '../views/selection.ts'
import type { StreamedContent } from './content-stream.ts'
import { formatFlagsEvent } from './content-stream.ts'
import { computeDigest, readPosition } from './position.ts'
import type { Content, Update } from './updates.ts'

/** The results of all selected flags for the user of a `RemoteFlagsClient`. */
class Results implements Content {
  readonly view: string
  readonly #request: ClientRequest<Selection>
  readonly #deps: ClientServices
  readonly #context: EvaluationContext
  readonly #selection: Selection | undefined
  /** The version at the start of the request or at the last change. */
  #known: { readonly root: string; readonly version: string } | undefined

  /** Throws INVALID. */
  constructor(request: ClientRequest<Selection>, deps: ClientServices) {
    this.#request = request
    this.#deps = deps
    this.#context = readOfrepContext(request.body)
    this.#selection = readSelection(request.query)
    this.view = computeDigest([request.scope, this.#selection, request.caller?.browser])
  }

  /** Stays the same between changes, although results that depend on the clock can differ at any time. */
  version(): string {
    const root = this.#deps.recent.current()
    if (this.#known?.root !== root) this.#known = { root, version: computeDigest(this.#open().etag) }
    return this.#known.version
  }

  warning(): string | undefined {
    const { scope, caller } = this.#request
    const ruleset = restrictRuleset(this.#deps.catalog.ruleset, caller)
    const ofSelection = selectionWarning(ruleset, scope.namespace, this.#selection)
    return joinWarnings(ofrepWarnings(this.#request, this.#deps, this.#context), ofSelection)
  }

  /** Evaluates and counts the flags. Resolves with their JSON in a borrowed buffer. */
  async evaluate({ ahead }: Update, work: WorkBudget): Promise<Buffer> {
    const { catalog, meter, updates } = this.#deps
    const { scope, caller } = this.#request
    const { bulk } = this.#open()
    const head = JSON.stringify({ ...updates.buildHead(this, ahead), metadata: { version: bulk.audience.root } })
    const envelope = [`${head.slice(0, -1)},"flags":[`, ']}'] as const
    const job = { request: bulk, format: ofrepFormat(bulk), envelope, meter }
    const flags = createBulkEvaluation(restrictRuleset(catalog.ruleset, caller), scope, this.#selection)
    return flags.evaluateAtOnce(job) ?? work.run(flags.evaluateInSteps(job, work))
  }

  #open(): ReturnType<typeof openBulk> {
    const asked = { context: this.#context, selection: this.#selection, stale: false }
    return openBulk(this.#request, this.#deps.catalog, asked)
  }
}

/** The first request for thousands of flags compiles them with pauses. */
async function loadResults(request: ClientRequest<Selection>, deps: ClientServices): Promise<Results> {
  const results = new Results(request, deps)
  const compilation = deps.catalog.ruleset.compileEnvironment(request.scope.namespace, request.scope.environment)
  if (compilation) await yieldEvery(compilation)
  return results
}

/** Responds to a poll. It needs the main thread, which knows the peers and the log. */
export function pollResults(request: ClientRequest<Selection>): Continuation {
  return async (work, deps) => {
    const results = await loadResults(request, deps)
    const position = readPosition(request.headers)
    await deps.updates.catchUp(results, position)
    const startedMs = performance.now()
    const update = deps.updates.after(results, position)
    const headers = evaluationHeaders(deps.catalog.root(), results.warning())
    if (update.ahead.length > 0) headers['flags-stale'] = 'true'
    const json = update.isDue ? await results.evaluate(update, work) : null
    const poll = { kind: 'OpenFeature', isEvaluated: true, isUnchanged: json === null, startedMs } as const
    return compressForApps(request, { json, headers, onSent: () => notePoll(request, deps, poll) })
  }
}

export async function streamResults(request: FastifyRequest, deps: ClientServices): Promise<StreamedContent> {
  const results = await loadResults(toClientRequest(request) as ClientRequest<Selection>, deps)
  return {
    view: results.view,
    isBulky: isApp(request),
    version: () => results.version(),
    warning: () => results.warning(),
    async buildFrame(update) {
      const json = await results.evaluate(update, new WorkBudget(request))
      const bytes = Buffer.from([...formatFlagsEvent([json.toString()])].join(''))
      returnBuffer(json)
      return { bytes, compress: () => encodeOwnFrame(bytes) }
    },
  }
}
