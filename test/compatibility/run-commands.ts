import { runCli } from '../../src/cli/cli.ts'
import { recordingTerminal } from '../cli/recording-terminal.ts'

/** Runs commands as the administrator of a node, and returns the output of the last one. Throws if one fails. */
export async function runCommands(url: string, admin: string, commands: readonly string[][]): Promise<string> {
  let out = ''
  for (const words of commands) {
    const { terminal, output } = recordingTerminal()
    const code = await runCli(words, { FLAGS_URL: url, FLAGS_API_KEY: admin }, async () => undefined, terminal)
    if (code !== 0) throw new Error(`flags-mesh ${words.join(' ')} returned ${code}: ${output.err}`)
    out = output.out
  }
  return out
}
