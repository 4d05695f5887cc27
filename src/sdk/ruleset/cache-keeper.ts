import type { RulesetCache } from '../options.ts'
import type { Reporter } from '../reports/reporter.ts'

/** Delay between a change and saving. The text is written as a whole, so one write covers all changes in between. */
const saveAfterMs = 1_000
/** Maximum saved reports of each kind: up to 50,000 events, about 10 MB. */
const reportsMax = 100

/** What a client saves, as JSON. */
export type SavedContent = Readonly<Record<string, unknown>>

export interface CacheDeps {
  readonly cache: RulesetCache
  /** Identifies the environment to which the content and the reports belong. */
  readonly owner: number
  /** True if the API key can select the environment or the namespace. */
  readonly dependsOnKey: boolean
  /** undefined if reports are disabled. */
  readonly reporter: Reporter | undefined
  /** Returns the content to save, or undefined if no node has sent any. */
  readonly content: () => SavedContent | undefined
  readonly onFailure: (issue: string) => void
  readonly onWarning: (message: string) => void
}

/**
 * Saves the content of a client and the reports that no node has confirmed. Imports nothing, because clients load it on
 * demand, and bundlers would split the shared code.
 */
export class CacheKeeper {
  readonly #deps: CacheDeps
  /** undefined for content from an earlier release, until a node confirms it. */
  #owner: number | undefined
  #hasSavedReports = false
  #isClosed = false
  #timer: ReturnType<typeof setTimeout> | undefined
  #saving: Promise<void> = Promise.resolve()

  constructor(deps: CacheDeps) {
    this.#deps = deps
    this.#owner = deps.owner
  }

  /** Passes the saved content to `use`, and the saved reports to the reporter. */
  async load(use: (content: SavedContent) => unknown): Promise<void> {
    const { cache, owner, dependsOnKey, reporter } = this.#deps
    try {
      // Caches from earlier releases have no owner.
      const { reports, owner: writer, ...content } = JSON.parse((await cache.load()) ?? '{}')
      if ((writer ?? owner) !== owner) throw new Error('it was written for another environment, namespace or API key')
      // Nodes know the reports by name, and count each once.
      for (const [index, outbox] of reporter?.outboxes.entries() ?? [])
        outbox.reports.unshift(...(reports?.[index] ?? []))
      this.#hasSavedReports = reports !== undefined
      if (Object.keys(content).length === 0) return
      await use(content)
      this.#owner = writer
      if (dependsOnKey && writer !== owner)
        this.#deps.onWarning("Using a cache that may belong to another API key's environment or namespace.")
    } catch (error) {
      this.#fail(error)
    }
  }

  /** Call it after each change of the content. */
  changed(): void {
    this.#owner = this.#deps.owner
    this.#saveSoon()
  }

  /** Call it when a node has confirmed the content, so that a cache from an earlier release gets its owner. */
  confirmed(): void {
    if (this.#owner === undefined) this.changed()
  }

  #saveSoon(): void {
    if (!this.#isClosed) this.#timer ??= setTimeout(() => this.#save(), saveAfterMs)
  }

  /** Call it after each attempt to send reports. Without any to save or to remove, it does nothing. */
  reported(): void {
    if (this.#hasSavedReports || this.#deps.reporter?.isWaiting) this.#saveSoon()
  }

  /**
   * Saves pending changes, and the reports that no node has confirmed after `report`, the last attempt. It receives the
   * maximum number of saved reports.
   */
  async close(report: (savedMax: number) => Promise<void>): Promise<void> {
    if (this.#timer) this.#save()
    await report(reportsMax)
    this.reported()
    if (this.#timer) this.#save()
    this.#isClosed = true
    await this.#saving
  }

  #save(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    const { cache, reporter, content } = this.#deps
    const reports = reporter?.isWaiting ? reporter.outboxes.map((outbox) => outbox.fill(reportsMax)) : undefined
    this.#hasSavedReports = reports !== undefined
    const text = JSON.stringify({ ...content(), owner: this.#owner, reports })
    this.#saving = this.#saving.then(() => cache.save(text)).catch((error) => this.#fail(error))
  }

  #fail(error: unknown): void {
    this.#deps.onFailure(`cache: ${error instanceof Error ? error.message : error}`)
  }
}
