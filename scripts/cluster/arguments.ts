import { createHash } from 'node:crypto'
import { membersMax } from '../../src/base/limits.ts'
import { type Config, readConfig } from '../../src/config/config.ts'
import { UsageError } from '../../src/config/option-parser.ts'
import { nodeMb } from './memory.ts'

export const usage = `Usage: ./easy_cluster.sh N [--detach] [--fresh] [--import FILE] [node options]
       ./easy_cluster.sh status | stop | restart [i] | logs [i]

Starts a cluster of N nodes on this machine, and waits until they see each other. Ctrl-C stops them.
Each node needs about ${nodeMb} MB of memory.
Node i listens on FLAGS_BASE_PORT (8080) + i and keeps its data in .cluster/node-i/.

  --detach        leave them running in the background
  --fresh         empty .cluster/ first
  --import FILE   load flags from FILE once the cluster is ready
  status          list the nodes
  stop            stop all nodes
  restart [i]     restart node i, or every stopped node
  logs [i]        print the logs of all nodes, or of node i

Any other option is passed on to every node: npm start -- --help lists them.
`

export interface StartCommand {
  readonly type: 'start'
  readonly nodes: number
  readonly basePort: number
  readonly detach: boolean
  readonly fresh: boolean
  readonly importFile: string | null
  /** Options for every node. */
  readonly passedOn: readonly string[]
  /** The configuration that results from these options, validated. */
  readonly config: Config
}

export type ClusterCommand =
  | StartCommand
  | { readonly type: 'help' | 'status' | 'stop' }
  | { readonly type: 'logs' | 'restart'; readonly index: number | null }

/** Parses the command line. Throws UsageError. `root` is the root of the checkout. */
export function parseCommand(argv: readonly string[], env: NodeJS.ProcessEnv, root: string): ClusterCommand {
  const [first, ...rest] = argv
  if (first === undefined) throw new UsageError(`How many nodes? ./easy_cluster.sh 5 starts five; see --help.`)
  if (argv.includes('--help') || argv.includes('-h')) return { type: 'help' }
  if (first === 'status' || first === 'stop') {
    if (rest.length > 0) throw new UsageError(`${first} takes no arguments, like ${rest[0]}.`)
    return { type: first }
  }
  if (first === 'logs' || first === 'restart') return { type: first, index: parseIndex(first, rest) }
  return parseStart(argv, env, root)
}

function parseIndex(command: string, [text, ...more]: readonly string[]): number | null {
  if (text === undefined) return null
  if (more.length > 0 || !/^\d{1,5}$/.test(text))
    throw new UsageError(`${command} takes the number of one node, like ${command} 0.`)
  return Number(text)
}

/**
 * Parses `N [options]`. The number must come first, because after an option for the nodes it could be that option's
 * value.
 */
function parseStart([count = '', ...argv]: readonly string[], env: NodeJS.ProcessEnv, root: string): StartCommand {
  const passedOn: string[] = []
  let importFile: string | null = null
  const own = { detach: false, fresh: false }
  for (let i = 0; i < argv.length; i++) {
    const word = argv[i] as string
    if (word === '--detach') own.detach = true
    else if (word === '--fresh') own.fresh = true
    else if (word === '--import') importFile = argv[++i] ?? null
    else if (word.startsWith('--import=')) importFile = word.slice('--import='.length)
    else passedOn.push(word)
  }
  if (argv.some((word) => word === '--import' || word === '--import=') && !importFile)
    throw new UsageError('--import requires a file.')
  for (const option of ['--port', '--data-dir'])
    if (passedOn.some((word) => word === option || word.startsWith(`${option}=`)))
      throw new UsageError(`Each node has its own ${option}; set FLAGS_BASE_PORT to use other ports.`)
  const nodes = parseWhole(count, 'The number of nodes', 1, membersMax)
  const basePort = parseWhole(env.FLAGS_BASE_PORT || '8080', 'FLAGS_BASE_PORT', 1, 65_536 - nodes)
  const options = [...ownDefaults(env, root), ...passedOn]
  return { type: 'start', nodes, basePort, ...own, importFile, passedOn: options, config: readConfig(options, env) }
}

/**
 * Returns the default options of this checkout: its own mesh name, so that two checkouts on one machine do not form one
 * mesh, and mesh ports chosen by the system, because nodes that start concurrently would compete for the next free
 * port.
 */
function ownDefaults(env: NodeJS.ProcessEnv, root: string): readonly string[] {
  const cluster = `easy-${createHash('sha256').update(root).digest('hex').slice(0, 8)}`
  return [...(env.FLAGS_CLUSTER ? [] : ['--cluster', cluster]), ...(env.FLAGS_MESH_PORT ? [] : ['--mesh-port', '0'])]
}

function parseWhole(text: string, name: string, min: number, max: number): number {
  const value = /^\d{1,5}$/.test(text) ? Number(text) : Number.NaN
  if (value >= min && value <= max) return value
  throw new UsageError(`${name} must be a whole number from ${min} to ${max}, not '${text}'; see --help.`)
}
