import { parseArgs } from 'node:util'
import { runApprovalChaos } from './approval-chaos.ts'
import { runChaos } from './chaos.ts'
import { runImportChaos } from './import-chaos.ts'
import { runReleaseChaos } from './release-chaos.ts'
import { runStopChaos } from './stop-chaos.ts'
import { runSwimChaos } from './swim-chaos.ts'
import { runTurnChaos } from './turn-chaos.ts'
import { runUsageChaos } from './usage-chaos.ts'
import { runVersionChaos } from './version-chaos.ts'
import { runWeeks } from './weeks.ts'

const usage =
  'npm run sim -- --seed N [--nodes N] [--minutes M [--members | --usage | --versions | --approvals | --imports | --stops | --turns | --releases] | --weeks ROUNDS] [--runs N]'

const kinds = {
  members: tellMembers,
  usage: tellUsage,
  versions: tellVersions,
  approvals: tellApprovals,
  imports: tellImports,
  stops: tellStops,
  turns: tellTurns,
  releases: tellReleases,
}

/**
 * Runs one seed after another with all faults and prints the results. `--members` runs only the membership, `--usage`
 * the counters, `--versions` the versions of flags, `--approvals` protected changes, `--imports` imports of several
 * flags, `--stops` switch-offs, `--turns` the order of writes, and `--releases` waiting steps.
 */
async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      seed: { type: 'string', default: '1' },
      nodes: { type: 'string', default: '8' },
      minutes: { type: 'string', default: '1' },
      weeks: { type: 'string', default: '0' },
      members: { type: 'boolean', default: false },
      usage: { type: 'boolean', default: false },
      versions: { type: 'boolean', default: false },
      approvals: { type: 'boolean', default: false },
      imports: { type: 'boolean', default: false },
      stops: { type: 'boolean', default: false },
      releases: { type: 'boolean', default: false },
      turns: { type: 'boolean', default: false },
      runs: { type: 'string', default: '1' },
    },
  })
  const [first, nodes, minutes] = [values.seed, values.nodes, values.minutes].map(Number)
  const [rounds, runs] = [values.weeks, values.runs].map(Number)
  if (first === undefined || !nodes || !minutes || rounds === undefined || !runs) throw new Error(usage)
  for (let seed = first; seed < first + runs; seed++) {
    const startedMs = performance.now()
    const durationMs = Math.round(minutes * 60_000)
    const tellMinutes = Object.entries(kinds).find(([name]) => values[name as keyof typeof kinds])?.[1] ?? tellChaos
    const result = rounds > 0 ? tellWeeks(seed, nodes, rounds) : await tellMinutes(seed, nodes, durationMs)
    process.stdout.write(`seed ${seed}: ${result} (${((performance.now() - startedMs) / 1_000).toFixed(1)} s)\n`)
  }
}

function tellChaos(seed: number, nodes: number, durationMs: number): string {
  const { acknowledged, refused, conflicts, struck, convergedMs } = runChaos({ seed, nodes, durationMs })
  const faults = [...struck.values()].reduce((sum, times) => sum + times, 0)
  return (
    `${acknowledged} writes acknowledged, ${refused} refused, ${conflicts} conflicts seen, ` +
    `${faults} faults of ${struck.size} kinds, equal roots after ${convergedMs} ms`
  )
}

function tellMembers(seed: number, nodes: number, durationMs: number): string {
  const { struck, agreedMs } = runSwimChaos(seed, nodes, durationMs)
  const faults = [...struck.values()].reduce((sum, times) => sum + times, 0)
  return `${faults} faults of ${struck.size} kinds, the same members everywhere after ${agreedMs} ms`
}

function tellUsage(seed: number, nodes: number, durationMs: number): string {
  const { evaluations, runs, struck, agreedMs } = runUsageChaos(seed, nodes, durationMs)
  const faults = [...struck.values()].reduce((sum, times) => sum + times, 0)
  return `${evaluations} evaluations of ${runs} runs flushed, ${faults} faults, equal counters after ${agreedMs} ms`
}

function tellVersions(seed: number, nodes: number, durationMs: number): string {
  const { written, merged, claimed, denied } = runVersionChaos(seed, nodes, durationMs)
  return `${written} writes, ${merged} merged flags, ${claimed} versions claimed and ${denied} not`
}

function tellImports(seed: number, nodes: number, durationMs: number): string {
  const { imported, deleted, seen, struck } = runImportChaos(seed, nodes, durationMs)
  return `${imported} imports and ${deleted} deletions, ${seen} times whole, ${struck.size} kinds of faults`
}

async function tellApprovals(seed: number, nodes: number, durationMs: number): Promise<string> {
  const { free, proposed, applied, unprotected, checked } = await runApprovalChaos(seed, nodes, durationMs)
  return `${free} direct changes, ${proposed} proposed, ${applied} applied, ${unprotected} at nodes without the protection, ${checked} checked`
}

async function tellStops(seed: number, nodes: number, durationMs: number): Promise<string> {
  const { switchOffs, contested, renames, deletions } = await runStopChaos(seed, nodes, durationMs)
  return `${switchOffs} switch-offs, ${contested} against a later write, ${renames} renames, ${deletions} deletions`
}

async function tellReleases(seed: number, nodes: number, durationMs: number): Promise<string> {
  const { steps, interventions } = await runReleaseChaos(seed, nodes, durationMs)
  return `${steps} steps, ${interventions} pauses and stops by people`
}

function tellTurns(seed: number, nodes: number, durationMs: number): string {
  const { written, incomplete, missedTurns } = runTurnChaos(seed, nodes, durationMs)
  return `${written} writes, ${incomplete} that a peer did not confirm, ${missedTurns} without their turn`
}

function tellWeeks(seed: number, nodes: number, rounds: number): string {
  const { acknowledged, days, longReturns, restores } = runWeeks(seed, nodes, rounds)
  const returns = `${longReturns} returns after more than the retention, ${restores} old backups restored`
  return `${acknowledged} writes acknowledged, ${days} days, ${returns}`
}

await main()
