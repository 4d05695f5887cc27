import { stampToWallMs } from '../../base/register.ts'
import { parseRegisterKey, resourceKey } from '../../base/register-keys.ts'
import { unrestricted } from '../../catalog/audit-log/permissions.ts'
import { formatInstant } from '../../evaluation/compile/time/instant.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { secrets } from '../../node/crypto.ts'
import type { NodeServices } from '../../node/feature.ts'
import { continuesRun, type FinalReport, type FinalResult, FinalResults, hasComparison } from './final-results.ts'
import { findExperimentComparison } from './model/comparison.ts'
import type { ExperimentReport } from './model/experiment-report.ts'
import { hasSplit } from './model/plan-start.ts'
import type { KeptOutcomes } from './outcomes.ts'

const saveEveryMs = 10_000
/** How long to expect late data. Peers share theirs at least once a minute. */
const lateDataMs = 180_000
/** Results are queued right behind the write that ends their experiment, so few log entries can come between. */
const replayedEntriesMax = 20
const actor = { id: 'experiment', name: 'experiment', from: '' }

type EndedExperimentsDeps = Pick<NodeServices, 'catalog' | 'logger' | 'now'>

interface Ending {
  /** The last version that had the experiment. */
  readonly flag: Flag
  readonly environment: string
  readonly endedMs: number
}

/**
 * Saves an experiment's results when it ends, restarts or stops splitting users. Every node watches the flags rather
 * than its own writes, so it does not matter which route, node or release made the change.
 */
export class EndedExperiments {
  readonly #deps: EndedExperimentsDeps
  readonly #outcomes: KeptOutcomes
  readonly #results: FinalResults
  /** Flags with an experiment, by resource key. */
  readonly #running = new Map<string, Flag>()
  /** Experiments whose results are unsaved or may still grow, by comparison ID. */
  readonly #endings = new Map<string, Ending>()
  #timer: NodeJS.Timeout | undefined

  constructor(deps: EndedExperimentsDeps, outcomes: KeptOutcomes) {
    this.#deps = deps
    this.#outcomes = outcomes
    this.#results = new FinalResults(deps.catalog)
    for (const { flag } of outcomes.inForce().compared) this.#noteChange(flag)
    deps.catalog.onRegisters((keys, isInForce) => {
      if (!isInForce) return
      let hasEnded = false
      for (const key of keys) {
        const name = parseRegisterKey(key)
        if (name?.kind === 'flag' && this.#noteChange(name)) hasEnded = true
      }
      // The replica is still applying the change that called this listener.
      if (hasEnded) queueMicrotask(() => void this.#save())
    })
  }

  start(): void {
    this.#replayLastChanges()
    this.#timer = setInterval(() => void this.#save(), saveEveryMs).unref()
    void this.#save()
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  /** Returns the running experiment's report, if there is one, and then the final results, newest first. */
  listReports(namespace: string, key: string, environment: string): (ExperimentReport | FinalReport)[] {
    const flag = this.#deps.catalog.ruleset.flag(namespace, key)
    const running = flag && this.#outcomes.tracker.experiment(flag, environment, this.#deps.now().wallMs)
    const results = this.#results
      .list(namespace, key, this.#reportEndings())
      .filter(({ report }) => report.environment === environment)
    const reports = results.map(({ report }) => report)
    if (!running) return reports
    const runningId = identifyExperiment(flag, environment)
    const saved = results.find(({ id, report }) => id === runningId && continuesRun(running, report))?.report
    const earlier = reports.filter((report) => report !== saved)
    const hasLostUsers = saved && hasComparison(saved) && !hasComparison(running)
    if (!hasLostUsers) return [running, ...earlier]
    return hasSplit(flag, environment) ? [running, saved, ...earlier] : [saved, ...earlier]
  }

  /** Finds the experiments that ended just before a crash, and whose results were not saved. */
  #replayLastChanges(): void {
    const { log } = this.#deps.catalog
    for (const entry of log.query({ limit: replayedEntriesMax }).entries.toReversed()) {
      const { kind, namespace, key, life, version } = entry
      const before = kind === 'flag' ? (log.definitionBefore(entry) as Flag | null) : null
      if (!before?.experiment || !life?.birth) continue
      const [saved] = this.#results.list(namespace, key, [])
      if (saved && Date.parse(saved.report.endedAt) >= stampToWallMs(version)) continue
      const createdAt = formatInstant(stampToWallMs(life.birth))
      this.#running.set(resourceKey('flag', namespace, key), { ...before, namespace, key, createdAt })
      this.#noteChange(entry, stampToWallMs(version))
    }
  }

  /** Returns true if the change ended an experiment. */
  #noteChange({ namespace, key }: Pick<Flag, 'namespace' | 'key'>, endedMs = this.#deps.now().wallMs): boolean {
    const { ruleset } = this.#deps.catalog
    const resource = resourceKey('flag', namespace, key)
    const [before, after] = [this.#running.get(resource), ruleset.flag(namespace, key)]
    if (after?.experiment) this.#running.set(resource, after)
    else this.#running.delete(resource)
    if (before === after || !(before ?? after?.experiment)) return false
    let hasEnded = false
    for (const environment of [defaultEnvironment, ...ruleset.others(namespace).environments.keys()]) {
      const [oldId, newId] = [before, after].map((flag) => identifyExperiment(flag, environment))
      const [wasSplit, isSplit] = [before, after].map((flag) => flag && hasSplit(flag, environment))
      if (newId && isSplit) this.#endings.delete(newId)
      if (before && oldId && (oldId !== newId || (wasSplit && !isSplit))) {
        this.#endings.set(oldId, { flag: before, environment, endedMs })
        hasEnded = true
      }
    }
    return hasEnded
  }

  #reportEndings(): FinalResult[] {
    return [...this.#endings].flatMap(([id, { flag, environment, endedMs }]) => {
      const report = this.#outcomes.tracker.experiment(flag, environment, endedMs)
      if (!report?.since) return []
      return { namespace: flag.namespace, id, report: { ...report, endedAt: new Date(endedMs).toISOString() } }
    })
  }

  async #save(): Promise<void> {
    const { catalog, logger, now } = this.#deps
    try {
      const results = this.#reportEndings()
      if (results.length > 0) this.#outcomes.publish(new Set(results.map(({ id }) => id)))
      if (this.#results.planWrite(results).length > 0)
        await catalog.write({ kind: 'automation', actor, permissions: unrestricted }, async (options) => {
          // Another node may have saved them while this one waited for its turn.
          const changes = this.#results.planWrite(results)
          if (changes.length > 0) await catalog.registers.writes.write(changes, options)
        })
      for (const [id, { endedMs }] of this.#endings) if (now().wallMs - endedMs > lateDataMs) this.#endings.delete(id)
    } catch (error) {
      logger.warn({ err: error }, 'failed to save the final results of an experiment')
    }
  }
}

function identifyExperiment(flag: Flag | undefined, environment: string): string | undefined {
  return flag && findExperimentComparison(flag, environment, secrets.sha256)?.id
}
