import { type Config, describeConfig, readConfig } from '../config/config.ts'
import { UsageError } from '../config/option-parser.ts'
import { CommandError, explainError } from './command-error.ts'
import { servesNode } from './connection/serves-node.ts'
import { processTerminal, type Terminal } from './output/terminal.ts'

const serveHelp = `Usage: flags-mesh [serve] [options]

Runs a cluster node, including the API and dashboard, until SIGINT or SIGTERM.
Configure it with options or environment variables. Options take precedence.

${describeConfig()}
  --help                    This page.

flags-mesh --help lists the other commands.
`

/**
 * Runs a command and resolves with the exit code: 0 for success, 1 for a failure, 2 for invalid usage. `serve` runs a
 * node until it stops. Loads all other commands on demand, so that nodes start quickly.
 */
export async function runCli(
  argv: readonly string[],
  env: NodeJS.ProcessEnv,
  serve: (config: Config) => Promise<void>,
  terminal: Terminal = processTerminal(),
): Promise<number> {
  const code = await runAndReport(terminal, async () => {
    if (!servesNode(argv)) return (await import('./commands.ts')).runCommand(argv, env, terminal)
    const options = argv[0] === 'serve' ? argv.slice(1) : argv
    if (options.includes('--help') || options.includes('-h')) terminal.out(serveHelp)
    else await serve(readConfig(options, env))
    return 0
  })
  const finished = await runAndReport(terminal, async () => {
    await terminal.finish?.()
    return 0
  })
  return code || finished
}

/** Returns the result of `run`. Explains an error, and returns its exit code. */
async function runAndReport(terminal: Terminal, run: () => Promise<number>): Promise<number> {
  try {
    return await run()
  } catch (error) {
    terminal.err(`${explainError(error)}\n`)
    if (error instanceof UsageError) return 2
    return error instanceof CommandError ? error.exitCode : 1
  }
}
