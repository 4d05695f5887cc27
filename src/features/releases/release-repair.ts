import type { Now } from '../../base/clock.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { ClusterUptime, OutageRepair } from '../../node/feature.ts'
import { listClockReleases } from './model/clock-releases.ts'
import type { FlagChange } from './model/guard-stop.ts'
import { holdForOutage, resumeAfterOutage } from './model/outage-changes.ts'

/** A node that returns later leaves an outage to those that have been serving since. */
const recentMs = 3_600_000

export interface ReleaseRepairDeps {
  readonly ruleset: Pick<Ruleset, 'flags' | 'namespaces'>
  readonly uptime: ClusterUptime
  readonly outOfReach: () => number
  readonly now: () => Now
  readonly write: (change: FlagChange) => Promise<void>
}

/** Keeps clock-driven releases from skipping the steps that fell due while the whole cluster was down. */
export class ReleaseRepair implements OutageRepair {
  readonly #deps: ReleaseRepairDeps
  #checkedMs: number

  constructor(deps: ReleaseRepairDeps) {
    this.#deps = deps
    this.#checkedMs = deps.now().wallMs
  }

  isPending(): boolean {
    return this.isProvisional() || this.#findHolds().length > 0
  }

  isProvisional(): boolean {
    return listClockReleases(this.#deps.ruleset).some(({ release }) => release.afterOutage)
  }

  async run(): Promise<void> {
    const { ruleset, uptime, outOfReach, now, write } = this.#deps
    // A node that returns during the questions has not been asked.
    const hasAllNodes = outOfReach() === 0
    await uptime.askPeers()
    const { wallMs } = now()
    const outages = uptime.known.outages(wallMs)
    // Whatever came before the first known period has to count as an outage.
    const unknown = [0, uptime.known.list(wallMs)[0]?.[0] ?? wallMs] as const
    for (const change of this.#findHolds()) await write(change)
    for (const place of listClockReleases(ruleset)) {
      const change = resumeAfterOutage(place, [unknown, ...outages], hasAllNodes, wallMs)
      if (change) await write(change)
    }
  }

  /** Call it every few seconds. It saves the uptime after each step, so that a crash does not take the step back. */
  check(): void {
    const { ruleset, uptime, now } = this.#deps
    const [fromMs, nowMs] = [this.#checkedMs, now().wallMs]
    this.#checkedMs = nowMs
    const steps = listClockReleases(ruleset).flatMap(({ rollout }) => rollout.schedule ?? [])
    if (steps.some(({ at }) => Date.parse(at) > fromMs && Date.parse(at) <= nowMs)) void uptime.save()
    if (this.isPending()) void this.run()
  }

  #findHolds(): readonly FlagChange[] {
    const { ruleset, uptime, now } = this.#deps
    const outage = uptime.known.outages(now().wallMs).at(-1)
    if (uptime.known.isServing || !outage || outage[1] < now().wallMs - recentMs) return []
    return listClockReleases(ruleset).flatMap((place) => holdForOutage(place, outage) ?? [])
  }
}
