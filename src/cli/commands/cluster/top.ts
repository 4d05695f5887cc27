import { setTimeout as delay } from 'node:timers/promises'
import type { Command } from 'commander'
import type { ApiResponse } from '../../../schemas/responses.ts'
import { CommandError } from '../../command-error.ts'
import { addConnectionOptions, type Session, type Start } from '../../connection/session.ts'
import { formatTable } from '../../output/table.ts'

type Member = MeshResponse['members'][number]

type MeshResponse = ApiResponse<'mesh'>

/** The counters of a node at one time. */
interface Sample {
  readonly atMs: number
  readonly evaluations: number
  readonly processorSeconds: number
  readonly memoryBytes: number
  readonly streams: number
}

const intervalMs = 2_000
const clearScreen = '\x1b[H\x1b[J'

/** `top`: shows the mesh until Ctrl-C, or once if the output is not a terminal. */
export function addTopCommand(program: Command, start: Start): void {
  const command = program
    .command('top')
    .description("show each node's load and state")
    .option('--once', 'print once and exit')
  addConnectionOptions(command).action(
    start(async (session, { once }: { once?: boolean }) => {
      const goesOn = !once && session.terminal.watched
      let before = await sampleAll(session)
      for (;;) {
        await delay(intervalMs)
        const now = await sampleAll(session)
        const rows = now.members.map((member) =>
          buildRow(member, before.samples.get(member.id), now.samples.get(member.id)),
        )
        await session.print(
          { ruleset: now.ruleset, nodes: rows },
          () => `${goesOn ? clearScreen : ''}${draw(now, rows)}`,
        )
        if (!goesOn) return
        before = now
      }
    }),
  )
}

async function sampleAll(session: Session): Promise<MeshResponse & { readonly samples: ReadonlyMap<string, Sample> }> {
  const mesh = (await session.api.request({ method: 'GET', path: '/mesh' })) as MeshResponse
  const living = mesh.members.filter(({ state }) => state === 'alive')
  const taken = await Promise.all(living.map(async ({ id, url }) => [id, await sample(session, url)] as const))
  return { ...mesh, samples: new Map(taken.flatMap(([id, found]) => (found ? [[id, found]] : []))) }
}

/** Returns undefined if the node does not respond. */
async function sample(session: Session, url: string): Promise<Sample | undefined> {
  try {
    const response = await session.at(url).open({ method: 'GET', path: '/metrics' })
    const metrics = await response.text()
    return {
      atMs: performance.now(),
      evaluations: sumMetric(metrics, 'flags_evaluations_total'),
      processorSeconds: sumMetric(metrics, 'process_cpu_seconds_total'),
      memoryBytes: sumMetric(metrics, 'process_resident_memory_bytes'),
      streams: sumMetric(metrics, 'flags_streams'),
    }
  } catch (error) {
    if (error instanceof CommandError) return undefined
    throw error
  }
}

/** Sums a metric over all labels in the text format of Prometheus. */
function sumMetric(metrics: string, name: string): number {
  return metrics
    .split('\n')
    .filter((line) => line.startsWith(`${name} `) || line.startsWith(`${name}{`))
    .reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' ') + 1)), 0)
}

interface Row {
  readonly name: string
  readonly url: string
  readonly state: string
  readonly root: string
  readonly behindMs: number | null
  readonly evaluationsPerSecond?: number
  readonly processorPercent?: number
  readonly memoryMb?: number
  readonly streams?: number
}

function buildRow({ id, name = id, url, state, root, behindMs }: Member, before?: Sample, now?: Sample): Row {
  const member = { name, url, state, root, behindMs }
  if (!before || !now) return member
  const seconds = (now.atMs - before.atMs) / 1_000
  return {
    ...member,
    evaluationsPerSecond: Math.max(0, Math.round((now.evaluations - before.evaluations) / seconds)),
    processorPercent: Math.max(0, Math.round((100 * (now.processorSeconds - before.processorSeconds)) / seconds)),
    memoryMb: Math.round(now.memoryBytes / 1e6),
    streams: now.streams,
  }
}

function draw({ ruleset, members }: MeshResponse, rows: readonly Row[]): string {
  const living = members.filter(({ state }) => state === 'alive')
  const agreeing = living.filter(({ root }) => root === ruleset.root).length
  const summary = `${agreeing}/${living.length} have ${ruleset.root}, ${ruleset.flags} flags`
  const table = formatTable([
    ['NODE', 'URL', 'STATE', 'RULESET', 'EVALUATIONS/S', 'CPU', 'MEMORY', 'STREAMS'],
    ...rows.map((row) => [
      row.name,
      row.url,
      row.state,
      row.root === ruleset.root ? 'agrees' : row.behindMs === null ? 'not yet known' : `differs for ${row.behindMs} ms`,
      String(row.evaluationsPerSecond ?? ''),
      row.processorPercent === undefined ? '' : `${row.processorPercent} %`,
      row.memoryMb === undefined ? '' : `${row.memoryMb} MB`,
      String(row.streams ?? ''),
    ]),
  ])
  return `${summary}\n\n${table}`
}
