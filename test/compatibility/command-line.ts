import { usage as clusterUsage } from '../../scripts/cluster/arguments.ts'
import { runCli } from '../../src/cli/cli.ts'
import { recordingTerminal } from '../cli/recording-terminal.ts'

/** Returns the help page of a command such as `keys create`. */
type ReadHelp = (command: string) => Promise<string>

async function readCurrentHelp(command: string): Promise<string> {
  if (command === 'easy_cluster.sh') return clusterUsage
  const { terminal, output } = recordingTerminal()
  const words = command === 'help' ? ['help', 'all'] : [...command.split(' '), '--help']
  await runCli(words, {}, async () => undefined, terminal)
  return output.out + output.err
}

/** Returns sorted lines such as `keys create: --role`, one for each subcommand, option, variable and default. */
export async function listCommandLine(readHelp: ReadHelp = readCurrentHelp): Promise<string[]> {
  const lines = new Set<string>()
  const commands = new Set(['help', 'serve', 'easy_cluster.sh'])
  for (const command of commands) {
    const page = await readHelp(command)
    const subcommands = subcommandsIn(page)
    for (const name of [...settingsIn(page), ...subcommands]) lines.add(`${command}: ${name}`)
    if (/ |^(serve|easy_cluster\.sh)$/.test(command)) continue
    for (const name of subcommands) if (name !== 'help') commands.add(command === 'help' ? name : `${command} ${name}`)
  }
  return [...lines].sort()
}

function settingsIn(page: string): string[] {
  const line = page.replace(/\s+/g, ' ')
  const patterns = [/(?<![\w-])--[a-z][a-z-]+/g, /FLAGS_[A-Z_]+/g, /\[FLAGS_[A-Z_]+; default: [^ \]]+\]/g]
  return patterns.flatMap((pattern) => line.match(pattern) ?? [])
}

function subcommandsIn(page: string): string[] {
  const groups = page.split('\n\n').filter((part) => /^(?!Options|Arguments|Settings|Example)[A-Z][\w ]+:\n/.test(part))
  return [...groups.join('\n').matchAll(/^ {2}([a-z][a-z-]*)/gm)].map(([, name = '']) => name)
}
