import { availableParallelism } from 'node:os'
import { type Command, Option } from 'commander'
import { CommandError } from '../../../cli/command-error.ts'
import { addConnectionOptions, type Session, type Start } from '../../../cli/connection/session.ts'
import { readContexts } from '../../../cli/input/contexts.ts'
import { replaceFile } from '../../../cli/output/replace-file.ts'
import { readConfig } from '../../../config/config.ts'
import { UsageError } from '../../../config/option-parser.ts'
import { findNode } from '../../../mesh/discovery/find-node.ts'
import { formatResults, formatSecond } from './format-results.ts'
import { renderHtmlReport } from './render-html-report.ts'
import { runFlood } from './run-flood.ts'
import { buildRequests, createSampleContexts, type FloodRoute, floodRoutes } from './traffic.ts'

interface FloodOptions {
  readonly discover?: boolean
  readonly seeds?: string
  readonly route: readonly FloodRoute[]
  readonly contexts?: string
  readonly rate?: number
  readonly seconds: number
  readonly connections: number
  readonly threads: number
  readonly report?: string
}

/** Nodes announce themselves every 5 s. */
const hearMs = 8_000

/** `flood`: generates load on every node. */
export function addFloodCommand(program: Command, start: Start, env: NodeJS.ProcessEnv): void {
  const command = program
    .command('flood')
    .description('generate load on every node and report the results')
    .option('--discover', 'discover the cluster by multicast, using node settings (FLAGS_CLUSTER, FLAGS_MESH_KEY …)')
    .option('--seeds <urls>', 'URLs of known nodes (default: --url)')
    .addOption(
      new Option(
        '--route <names...>',
        'endpoints to call: POST /evaluate, GET /flags/KEY/evaluate, or OFREP for one flag or for all',
      )
        .choices(floodRoutes)
        .default(['evaluate']),
    )
    .option('--contexts <file>', 'JSON file with a list of contexts, or one per line (default: generated)')
    .option('--rate <number>', 'total requests per second across all nodes (default: unlimited)', positive)
    .option('--seconds <number>', 'duration', positive, 10)
    .option('--connections <number>', 'total connections across all nodes', positive, 64)
    .option('--threads <number>', 'sending threads', positive, Math.max(1, availableParallelism() - 1))
    .option('--report <file>', 'write an HTML page with charts')
  addConnectionOptions(command, 'namespace', 'readEnvironment').action(
    start(async (session, options: FloodOptions) => {
      const { rate = null, seconds, connections, threads, report } = options
      const known = options.discover ? await discover(env) : options.seeds
      const api = known === undefined ? session.api : session.at(known)
      const { members } = (await api.request({ method: 'GET', path: '/mesh' })) as Mesh
      const nodes = members.filter(({ state }) => state === 'alive').map(({ url }) => url)
      const requests = await planTraffic({ ...session, api }, options)
      const { terminal } = session
      terminal.err(
        `${nodes.length} nodes, ${seconds} s, ${rate === null ? 'without a rate limit' : `${rate} requests per second`}\n`,
      )
      const headers = { 'content-type': 'application/json', ...session.credentials }
      const plan = { nodes, requests, headers, connections, rate, seconds, threads }
      let second = 0
      const figures = await runFlood(plan, (figures) => terminal.err(`${formatSecond(figures, ++second)}\n`))
      await session.print(figures, () => `\n${formatResults(figures)}`)
      if (report !== undefined)
        await replaceFile(report, renderHtmlReport(figures, `Load test of ${nodes.length} nodes`))
    }),
  )
}

interface Mesh {
  readonly members: readonly { readonly url: string; readonly state: string }[]
}

async function planTraffic({ api, namespace, environment }: Session, { route, contexts }: FloodOptions) {
  const { flags } = (await api.request({ method: 'GET', path: '/flags', query: { namespace } })) as {
    readonly flags: readonly { readonly key: string }[]
  }
  if (flags.length === 0) throw new CommandError('The cluster has no flags. Create one with flags-mesh create.')
  const subjects = contexts === undefined ? createSampleContexts() : await readContexts(contexts)
  return buildRequests({
    routes: route,
    flags: flags.map(({ key }) => key),
    contexts: subjects,
    namespace,
    environment,
  })
}

async function discover(env: NodeJS.ProcessEnv): Promise<string> {
  const { cluster, meshKeyring, multicast, host } = readConfig([], env)
  if (multicast === null) throw new UsageError('FLAGS_MULTICAST is off. Set --url to a node.')
  const url = await findNode({ cluster, keyring: meshKeyring, group: multicast, host }, hearMs)
  if (url !== null) return url
  throw new CommandError(`Cannot find the cluster "${cluster}" on this network. Set --url to a node.`)
}

function positive(text: string): number {
  const number = Number(text)
  if (number >= 1 && Number.isFinite(number)) return number
  throw new UsageError(`The value must be at least 1, not ${text}.`)
}
