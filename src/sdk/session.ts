import { compileSubject } from '../evaluation/compile/conditions/attribute.ts'
import { collectFlagReferences } from '../evaluation/model/references.ts'
import { Connection } from './connection/connection.ts'
import type { NodeRequest, Scope } from './connection/node-api.ts'
import { unrefTimer } from './connection/release-process.ts'
import { toClientError } from './errors.ts'
import type { Evaluable } from './evaluable.ts'
import type { Settings } from './options.ts'
import { UsageTally } from './reports/usage-tally.ts'
import type { ResultSource } from './result-source.ts'
import type { SavedContent } from './ruleset/cache-keeper.ts'
import { findMissingLibraries, loadLibraries } from './ruleset/load-libraries.ts'
import { LocalRuleset } from './ruleset/local-ruleset.ts'
import { filterOverrides, markForced } from './ruleset/overrides.ts'
import { checkRuleset, parseRuleset, type RulesetDocument } from './ruleset/ruleset-document.ts'

/** Milliseconds until the next attempt to load a library. */
const libraryRetryMs = 30_000

/** Keeps a ruleset in sync with the nodes and evaluates flags from it. */
export class Session extends Connection implements ResultSource {
  namespace = ''
  environment = ''
  hasRuleset = false
  protected root: string | undefined
  readonly subject = ''
  readonly #settings: Settings
  readonly #ruleset: LocalRuleset
  #scheduleTimer: ReturnType<typeof setTimeout> | undefined
  #libraryTimer: ReturnType<typeof setTimeout> | undefined

  constructor(settings: Settings) {
    super(settings, new UsageTally())
    this.#settings = settings
    this.#ruleset = new LocalRuleset(settings.environment, () => this.nowMs())
    this.#setScope(settings)
  }

  /** Applies what depends on the namespace and the environment. */
  #setScope({ namespace, environment }: Scope): void {
    if (namespace === this.namespace && environment === this.environment) return
    this.namespace = namespace
    this.environment = environment
    this.#ruleset.force(filterOverrides({ ...this.#settings, environment }))
  }

  find(key: string): Evaluable | undefined {
    const flag = this.#ruleset.find(key)
    if (flag && this.#ruleset.isForced(key)) return markForced(flag)
    const { assignments, withStoredAssignments } = this
    if (!flag || !assignments || !withStoredAssignments) return flag
    return withStoredAssignments(
      { assignments, compileSubject, collectFlagReferences, findTargeting: (name) => this.#ruleset.targeting(name) },
      flag,
      key,
    )
  }

  keys(): string[] {
    return this.#ruleset.keys()
  }

  definitions(): Pick<RulesetDocument, 'flags' | 'segments'> {
    return this.#ruleset.definitions()
  }

  override async start(): Promise<void> {
    await this.#startFromWhatIsThere()
    await super.start()
  }

  override async close(): Promise<void> {
    clearTimeout(this.#scheduleTimer)
    clearTimeout(this.#libraryTimer)
    await super.close()
  }

  protected content(): SavedContent | undefined {
    const { namespace, environment, freshAtMs, root, position } = this
    const { only, namespace: requested, environment: asked } = this.#settings
    if (freshAtMs === undefined) return undefined
    const scopes = { namespace: requested, environment: asked, served: { namespace, environment } }
    return { ...scopes, only, savedAt: freshAtMs, ...this.#ruleset.definitions(), root, position }
  }

  async #startFromWhatIsThere(): Promise<void> {
    const { bootstrap } = this.#settings
    await this.restore(async (saved) => {
      const { readCached } = await import('./ruleset/cached-ruleset.ts')
      await this.#take(checkRuleset(readCached(saved, this.#settings)))
      this.freshAtMs = Number(saved.savedAt)
    })
    // Loads the code for flags that no node has read only if there are any.
    const load = () => import('./ruleset/bootstrap.ts')
    const isRead = bootstrap?.root && Array.isArray(bootstrap.flags)
    if (!this.hasRuleset && bootstrap)
      await this.#take(
        isRead ? (bootstrap as RulesetDocument) : (await load()).readBootstrap(bootstrap, this.namespace),
      )
    // Without a node, nothing else names the flags that return only their fallbacks.
    if (this.#settings.urls.length > 0 || this.status.error) return
    const issue = (await load()).findIssue({ ...this.#ruleset.definitions(), root: this.root }, (key) =>
      this.#ruleset.find(key),
    )
    if (issue?.code === 'WARNING') this.warn(issue)
    else if (issue) this.fail(issue)
  }

  request(kind: 'poll' | 'stream'): NodeRequest {
    return { path: kind === 'poll' ? '/ruleset' : '/stream', query: this.#settings.selection }
  }

  async prepare(text: string): Promise<() => void> {
    const document = parseRuleset(text)
    await this.#loadLibraries(document)
    return () => {
      this.#apply(document)
      this.cache?.changed()
    }
  }

  async #take(document: RulesetDocument): Promise<void> {
    await this.#loadLibraries(document)
    this.#apply(document)
  }

  #apply(document: RulesetDocument): void {
    const { namespace = this.namespace, environment = this.environment } = document
    this.#setScope({ namespace, environment, ...this.#settings.requestedScope })
    const changed = this.#ruleset.take(document)
    this.root = document.root
    this.position = document.position
    this.hasRuleset = true
    if (changed.length > 0) this.listeners.emit('change', changed)
    this.#awaitSchedule()
  }

  /** Flags that need a missing library return their fallbacks, and all others work. */
  async #loadLibraries(document: RulesetDocument): Promise<boolean> {
    const missing = findMissingLibraries(document)
    if (missing.length === 0) return true
    try {
      await loadLibraries(missing)
      return true
    } catch (error) {
      this.fail(toClientError(error, 'Cannot load code that some flags need'))
      clearTimeout(this.#libraryTimer)
      if (!this.closing.signal.aborted)
        this.#libraryTimer = unrefTimer(setTimeout(() => void this.#retryLibraries(), libraryRetryMs))
      return false
    }
  }

  async #retryLibraries(): Promise<void> {
    if (await this.#loadLibraries(this.#ruleset.definitions())) this.listeners.emit('change', this.#ruleset.recompile())
  }

  /** Scheduled changes need no message from a node. */
  #awaitSchedule(): void {
    clearTimeout(this.#scheduleTimer)
    const { waitMs } = this.#ruleset
    if (waitMs === undefined || this.closing.signal.aborted) return
    const elapse = () => {
      const changed = this.#ruleset.elapse()
      if (changed.length > 0) this.listeners.emit('change', changed)
      this.#awaitSchedule()
    }
    this.#scheduleTimer = unrefTimer(setTimeout(elapse, waitMs))
  }
}
