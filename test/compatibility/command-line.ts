import { usage as clusterUsage } from '../../scripts/cluster/arguments.ts'
import { runCli } from '../../src/cli/cli.ts'
import { recordingTerminal } from '../cli/recording-terminal.ts'

/** Help pages by command, such as `keys create`. */
export type HelpPages = ReadonlyMap<string, string>

/** The pages as help.txt keeps them: each after a line with `=== ` and the command. */
export function parseHelpPages(text: string): HelpPages {
  const pages = text.split(/^=== /m).slice(1)
  return new Map(pages.map((page) => [page.slice(0, page.indexOf('\n')), page.slice(page.indexOf('\n') + 1)]))
}

/** Returns the current page of a command, or the text of an error if there is no such command. */
export async function helpOf(command: string): Promise<string> {
  if (command === 'easy_cluster.sh') return clusterUsage
  const { terminal, output } = recordingTerminal()
  const words = command === 'help' ? ['help'] : [...command.split(' '), '--help']
  await runCli(words, {}, async () => undefined, terminal)
  return output.out + output.err
}

/** Returns the options, variables, defaults and subcommands that a page no longer has. */
export function helpBreaks(command: string, earlier: string, later: string): string[] {
  const current = new Set([...settingsIn(later), ...subcommandsIn(later)])
  const recorded = [...settingsIn(earlier), ...subcommandsIn(earlier)]
  return recorded.filter((name) => !current.has(name)).map((name) => `${command}: ${name} is gone`)
}

function settingsIn(page: string): string[] {
  const line = page.replace(/\s+/g, ' ')
  const patterns = [/(?<![\w-])--[a-z][a-z-]+/g, /FLAGS_[A-Z_]+/g, /\[FLAGS_[A-Z_]+; default: [^ \]]+\]/g]
  return patterns.flatMap((pattern) => line.match(pattern) ?? [])
}

function subcommandsIn(page: string): string[] {
  const groups = page.split('\n\n').filter((part) => /^(?!Options|Arguments|Settings)[A-Z][\w ]+:\n/.test(part))
  return [...groups.join('\n').matchAll(/^ {2}([a-z]+)/gm)].map(([, name = '']) => name)
}

/** Returns every command in the order of the help pages. */
export async function commandsOf(): Promise<string[]> {
  const commands = ['help', 'serve']
  for (const command of subcommandsIn(await helpOf('help'))) {
    if (commands.includes(command)) continue
    commands.push(command, ...subcommandsIn(await helpOf(command)).map((name) => `${command} ${name}`))
  }
  return [...commands.filter((command) => !command.endsWith(' help')), 'easy_cluster.sh']
}
