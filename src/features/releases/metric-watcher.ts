import type { Logger } from 'pino'
import { formatMetricGuard } from '../../authoring/description/guard-text.ts'
import { findBlocker } from '../../authoring/releases/find-blocker.ts'
import { listMetricGuards, listUnexpiredMetricGuards } from '../../authoring/releases/metric-guards.ts'
import { metricPreviewsMax, watchedMetricsMax } from '../../base/limits.ts'
import { stampToWallMs } from '../../base/register.ts'
import { staggerMs } from '../../base/stagger-ms.ts'
import type { PrometheusServer } from '../../config/prometheus-settings.ts'
import { listFlagEnvironments, toFlagPatch } from '../../evaluation/model/effective-settings.ts'
import type { Flag, MetricGuard } from '../../evaluation/model/model.ts'
import { findDefaultRollout, resolveDefaultResult } from '../../evaluation/model/served.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { FlagChange } from './model/guard-stop.ts'
import type { MetricReading, MetricStatus } from './model/metric-reading.ts'
import { describeMetric, healthyPoints, pointEveryMs } from './model/metric-reading.ts'
import { failedReading, queryPrometheus } from './query-prometheus.ts'

/** Short, because the nodes that come first may be unable to reach Prometheus. */
const staggerStepMs = 2_000
const hourMs = 3_600_000
const unconfigured = failedReading('this node has no FLAGS_PROMETHEUS_URL')
const overLimit = failedReading(`${watchedMetricsMax} other metrics are already being watched`)

type Flags = Pick<Ruleset, 'flag' | 'flags' | 'namespaces' | 'lastWrites'>

interface GuardedRelease {
  readonly flag: Flag
  readonly environment: string
  readonly guards: readonly MetricGuard[]
}

interface Poll {
  round?: number
  last?: { readonly reading: MetricReading; readonly sentMs: number; readonly breachedMs: number | undefined }
}

/** Checks the metric guards of releases. Prometheus keeps the history, so nothing is stored or replicated. */
export class MetricWatcher {
  readonly #ruleset: Flags
  readonly #server: PrometheusServer | undefined
  readonly #logger: Pick<Logger, 'warn'>
  /** Keyed by a namespace's list of flags, which stays the same until one of them changes. */
  readonly #releases = new WeakMap<readonly Flag[], readonly GuardedRelease[]>()
  /** Keyed by condition, so that releases with the same one share a query. */
  readonly #polls = new Map<string, Poll>()
  /** Everyone who looks at a chart during one round shares its query. */
  #charts = { round: 0, readings: new Map<string, Promise<MetricReading>>() }
  #runningPreviews = 0

  constructor(ruleset: Flags, server: PrometheusServer | undefined, logger: Pick<Logger, 'warn'>) {
    this.#ruleset = ruleset
    this.#server = server
    this.#logger = logger
  }

  /** Starts the queries that are due without waiting for them, and returns the stops that this node should write. */
  judge(nowMs: number, rank: number): readonly FlagChange[] {
    if (!this.#server) return []
    const releases = this.#ruleset
      .namespaces()
      .flatMap((namespace) => this.#releases.getOrInsertComputed(this.#ruleset.flags(namespace), findGuardedReleases))
      .filter(({ flag, environment }) => this.#isWatched(flag, environment, nowMs))
    const guards = releases.flatMap((release) => release.guards)
    const conditions = new Set(guards.map(formatMetricGuard))
    for (const condition of this.#polls.keys()) if (!conditions.has(condition)) this.#polls.delete(condition)
    for (const guard of guards) void this.#poll(this.#server, guard, nowMs)

    const isDue = (status: MetricStatus) => {
      const { breachedMs = nowMs } = this.#polls.get(formatMetricGuard(status))?.last ?? {}
      return status.state === 'breached' && nowMs - breachedMs >= staggerMs(rank, staggerStepMs)
    }
    return releases.flatMap(({ flag, environment }) => {
      const breach = this.report(flag, environment, nowMs).find(isDue)
      return breach ? createStop(flag, environment, breach) : []
    })
  }

  /** Returns the latest readings, without contacting Prometheus. */
  report(flag: Flag, environment: string, nowMs: number): MetricStatus[] {
    const isWatched = this.#isWatched(flag, environment, nowMs)
    return listMetricGuards(findDefaultRollout(flag, environment)).map((guard) => ({
      ...guard,
      ...(isWatched ? this.#findReading(guard, nowMs) : { state: 'inactive', points: [] }),
    }))
  }

  /** Like `report`, with an hour of points. Once a release is over, that is the hour around its end. */
  reportHistory(flag: Flag, environment: string, nowMs: number): Promise<MetricStatus[]> {
    if (this.#charts.round !== toRound(nowMs)) this.#charts = { round: toRound(nowMs), readings: new Map() }
    const endedMs = Date.parse(findDefaultRollout(flag, environment)?.release?.endedAt ?? '') || nowMs
    const afterEndMs = Math.max(endedMs, this.#findSwitchedMs(flag, environment)) + hourMs / 2
    const statuses = this.report(flag, environment, nowMs).map(async (status) => {
      const untilMs = status.state === 'inactive' ? Math.min(nowMs, afterEndMs) : nowMs
      const key = `${toRound(untilMs)} ${formatMetricGuard(status)}`
      const hour = await this.#charts.readings.getOrInsertComputed(key, () => this.preview(status, untilMs))
      return { ...status, points: hour.points }
    })
    return Promise.all(statuses)
  }

  /** Reads the hour before `untilMs`. Previews have their own limit, so they cannot crowd out the guards. */
  async preview(guard: MetricGuard, untilMs: number): Promise<MetricReading> {
    if (!this.#server) return unconfigured
    if (!this.#hasRoom(guard)) return overLimit
    if (this.#runningPreviews >= metricPreviewsMax) return failedReading('too many previews are running, so try again')
    this.#runningPreviews++
    return queryPrometheus(this.#server, guard, untilMs, hourMs / pointEveryMs).finally(() => this.#runningPreviews--)
  }

  async #poll(server: PrometheusServer, guard: MetricGuard, nowMs: number): Promise<void> {
    if (!this.#hasRoom(guard)) return
    const poll = this.#polls.getOrInsert(formatMetricGuard(guard), {})
    if (poll.round === toRound(nowMs)) return
    poll.round = toRound(nowMs)
    const reading = await queryPrometheus(server, guard, nowMs, healthyPoints)
    // A slow response must not replace a newer one.
    if (poll.round !== toRound(nowMs)) return
    if (reading.error && !poll.last?.reading.error) this.#logFailure(reading.error)
    const breachedMs = reading.state === 'breached' ? (poll.last?.breachedMs ?? nowMs) : undefined
    poll.last = { reading, sentMs: nowMs, breachedMs }
  }

  /** An outage fails every query in the same way, so only the first one is logged. */
  #logFailure(reason: string): void {
    if (this.#polls.values().some(({ last }) => last?.reading.error === reason)) return
    this.#logger.warn({ reason }, 'failed to query a metric guard')
  }

  #findReading(guard: MetricGuard, nowMs: number): MetricReading {
    if (!this.#server) return unconfigured
    if (!this.#hasRoom(guard)) return overLimit
    const last = this.#polls.get(formatMetricGuard(guard))?.last
    return last && nowMs - last.sentMs < 2 * pointEveryMs ? last.reading : { state: 'pending', points: [] }
  }

  #hasRoom(guard: MetricGuard): boolean {
    return this.#polls.size < watchedMetricsMax || this.#polls.has(formatMetricGuard(guard))
  }

  #isWatched(flag: Flag, environment: string, nowMs: number): boolean {
    const rollout = findDefaultRollout(flag, environment)
    if (listUnexpiredMetricGuards(rollout, nowMs).length === 0) return false
    if (!resolveDefaultResult(flag, environment, nowMs).enabled) return false
    if (findBlocker(flag, environment, nowMs, this.#ruleset.flag)) return false
    if (rollout?.waitingSteps) return true
    // Someone who turns the flag back on by hand has overruled the guard.
    return this.#findSwitchedMs(flag, environment) < Date.parse(rollout?.release?.endedAt ?? '')
  }

  #findSwitchedMs({ namespace, key }: Flag, environment: string): number {
    return stampToWallMs(this.#ruleset.lastWrites(namespace, key, environment)?.switch ?? '') || 0
  }
}

function toRound(atMs: number): number {
  return Math.floor(atMs / pointEveryMs)
}

function findGuardedReleases(flags: readonly Flag[]): readonly GuardedRelease[] {
  return flags.flatMap((flag) =>
    listFlagEnvironments(flag).flatMap((environment) => {
      const guards = listMetricGuards(findDefaultRollout(flag, environment))
      return guards.length > 0 ? { flag, environment, guards } : []
    }),
  )
}

function createStop({ namespace, key, version }: Flag, environment: string, breach: MetricStatus): FlagChange {
  const query = breach.query.length > 500 ? `${breach.query.slice(0, 500)}…` : breach.query
  const reason = `A guard turned the flag off: ${query} was ${describeMetric(breach)}.`
  const patch = toFlagPatch(environment, { enabled: false })
  return { namespace, key, version, patch, reason, stop: { action: 'off', environment } }
}
