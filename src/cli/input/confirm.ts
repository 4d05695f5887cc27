import { CommandError } from '../command-error.ts'
import type { Confirm, Terminal } from '../output/terminal.ts'
import { ask } from './ask.ts'

/** Returns undefined if the command runs in a script. */
export function createPrompt(terminal: Terminal): Confirm | undefined {
  return terminal.confirm ?? (process.stdin.isTTY && terminal.watched ? askOnTerminal : undefined)
}

async function askOnTerminal(question: string): Promise<boolean> {
  return /^y(es)?$/i.test(await ask(`${question} [y/N] `, { advice: 'In a script, add --yes.' }))
}

/**
 * Throws CommandError if the user declines. Only new commands may prompt, because scripts that use existing ones can
 * run in a terminal without `--yes`.
 */
export async function requireConfirmation(question: string, terminal: Terminal, yes = false): Promise<void> {
  const confirm = yes ? undefined : createPrompt(terminal)
  if (confirm && !(await confirm(question))) throw new CommandError('Nothing was changed.')
}
