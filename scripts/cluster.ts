import { join } from 'node:path'
import { explainError } from '../src/cli/command-error.ts'
import { formatTable } from '../src/cli/output/table.ts'
import { UsageError } from '../src/config/option-parser.ts'
import { type ClusterCommand, parseCommand, usage } from './cluster/arguments.ts'
import { ClusterDirectory, isRunning, type LocalNode } from './cluster/local-node.ts'
import { prefixedLog } from './cluster/logs.ts'
import { type MeshView, viewOf } from './cluster/mesh-view.ts'
import { restartNodes, startCluster } from './cluster/start.ts'

/** Runs a local mesh for trials and development. easy_cluster.sh calls this program. */
const root = join(import.meta.dirname, '..')
const { env } = process
// Tests set another directory, so that they do not affect the nodes of this checkout.
const home = new ClusterDirectory(env.FLAGS_CLUSTER_DIR || join(root, '.cluster'))

async function run(command: ClusterCommand): Promise<number> {
  switch (command.type) {
    case 'help':
      process.stdout.write(usage)
      return 0
    case 'status':
      return showStatus()
    case 'stop':
      return stopAll()
    case 'logs':
      return showLogs(command.index)
    case 'restart':
      return restartNodes(command.index, { root, home, env })
    case 'start':
      return startCluster(command, { root, home, env })
  }
}

async function showStatus(): Promise<number> {
  const nodes = home.started()
  if (nodes.length === 0) {
    console.log('No node of this checkout runs.')
    return 0
  }
  const views = await Promise.all(
    nodes.map(({ url, adminKey }) => viewOf(url, env.FLAGS_API_KEY || env.FLAGS_ADMIN_KEY || adminKey)),
  )
  const rows = nodes.map((node, i) => {
    const { index, pid, url } = node
    const view = views[i]
    const state = stateOf(node, view ?? null)
    return [
      `node-${index}`,
      String(pid),
      url,
      state,
      view ? `sees ${view.alive} of ${nodes.length}` : '',
      view?.root ?? '',
    ]
  })
  process.stdout.write(formatTable([['NODE', 'PID', 'URL', 'STATE', 'MESH', 'RULESET'], ...rows]))
  return 0
}

/** Describes the state of a node. For an ended node, the time comes from its last log entry. */
function stateOf(node: LocalNode, view: MeshView | null): string {
  if (!isRunning(node)) {
    const last = home.lastLogged(node.index)
    return last === null ? 'ended' : `ended, last log entry ${formatTime(last)}`
  }
  if (view === null) return 'does not answer'
  return view.ready ? 'ready' : 'not ready'
}

/** Formats a local date and time like 2026-12-22 09:30:05. */
function formatTime(date: Date): string {
  return date.toLocaleString('sv-SE')
}

async function stopAll(): Promise<number> {
  const running = home.running()
  // Also removes the pid files of nodes that ended on their own.
  await home.stop(home.started())
  console.log(
    running.length === 0
      ? 'No node of this checkout runs.'
      : `stopped ${running.length} ${running.length === 1 ? 'node' : 'nodes'}`,
  )
  return 0
}

function showLogs(index: number | null): number {
  const logged = home.logged()
  const wanted = index === null ? logged : logged.filter((one) => one === index)
  if (wanted.length === 0)
    throw new UsageError(index === null ? 'There are no logs.' : `There is no log of node-${index}.`)
  for (const one of wanted) process.stdout.write(prefixedLog(home.logPath(one), one))
  return 0
}

try {
  process.exitCode = await run(parseCommand(process.argv.slice(2), env, root))
} catch (error) {
  console.error(explainError(error))
  process.exitCode = error instanceof UsageError ? 2 : 1
}
