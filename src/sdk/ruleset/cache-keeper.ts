import type { RulesetCache } from '../options.ts'
import type { Report } from '../reports/outbox.ts'
import type { Reporter } from '../reports/reporter.ts'

/** Delay between a change and saving. The text is written as a whole, so one write covers all changes in between. */
const saveAfterMs = 1_000
/** Maximum saved reports of each kind: up to 50,000 events, about 10 MB. */
const reportsMax = 100

/** What a client saves, as JSON. */
export type SavedContent = Readonly<Record<string, unknown>>

/** The reports of an earlier process, by outbox. */
interface SavedReports {
  readonly owner: number
  readonly scope: string | undefined
  readonly reports: readonly (readonly Report[])[]
}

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
  readonly onDropped: (message: string) => void
}

/**
 * Saves a client's flags and its unacknowledged reports. This module has no imports, because it is loaded on demand and
 * bundlers would split any shared code into another chunk.
 */
export class CacheKeeper {
  readonly #deps: CacheDeps
  /** undefined for content from an earlier release, until a node confirms it. */
  #owner: number | undefined
  /** Reports of other API keys. Only a node can tell a rotated key from another environment's. */
  #unverified: readonly SavedReports[] = []
  #isConfirmed = false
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
    const { cache, owner, dependsOnKey } = this.#deps
    try {
      // Caches from earlier releases have no owner.
      const { reports, owner: writer, unverified = [], ...content } = JSON.parse((await cache.load()) ?? '{}')
      this.#unverified = [
        ...unverified,
        ...(reports ? [{ owner: writer ?? owner, scope: identifyScope(content), reports }] : []),
      ]
      this.#adopt((saved) => saved.owner === owner)
      if ((writer ?? owner) !== owner) throw new Error('it was written for another environment, namespace or API key')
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

  /** Call it when a node has confirmed the content, which settles who owns the saved content and reports. */
  confirmed(): void {
    if (this.#isConfirmed) return
    this.#isConfirmed = true
    if (this.#owner === undefined || this.#unverified.length > 0) this.changed()
    this.#adopt(({ scope }) => !!scope && scope === identifyScope(this.#deps.content()))
  }

  /** Passes saved reports to the reporter. Nodes know them by name, and count each once. */
  #adopt(isOwn: (saved: SavedReports) => boolean): void {
    const own = this.#unverified.filter(isOwn)
    this.#unverified = this.#unverified.filter((saved) => !own.includes(saved))
    for (const [index, outbox] of this.#deps.reporter?.outboxes.entries() ?? [])
      outbox.reports.push(...own.flatMap(({ reports }) => reports[index] ?? []))
    this.#hasSavedReports ||= own.length > 0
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
    // Not in `confirmed`, which runs before the application can add its listener.
    if (this.#isConfirmed && this.#unverified.length > 0) {
      this.#unverified = []
      this.#deps.onDropped('The client dropped saved reports that may belong to another environment or namespace.')
    }
    const unverified = this.#unverified.length > 0 ? this.#unverified : undefined
    const text = JSON.stringify({ ...content(), owner: this.#owner, reports, unverified })
    this.#saving = this.#saving.then(() => cache.save(text)).catch((error) => this.#fail(error))
  }

  #fail(error: unknown): void {
    this.#deps.onFailure(`cache: ${error instanceof Error ? error.message : error}`)
  }
}

/** Identifies the namespace and environment that a node served. Remote results only have a digest, in their position. */
function identifyScope({ served, position }: SavedContent = {}): string | undefined {
  return served ? JSON.stringify(served) : (position as string | undefined)?.split('~')[0]
}
