import { createInterface } from 'node:readline/promises'
import { isProduction } from '../../base/production.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { CommandError } from '../command-error.ts'
import type { Session } from '../connection/session.ts'
import type { Confirm, Terminal } from '../output/terminal.ts'

/** Returns undefined if the command runs in a script. */
export function asker(terminal: Terminal): Confirm | undefined {
  return terminal.confirm ?? (process.stdin.isTTY && terminal.watched ? askOnTerminal : undefined)
}

async function askOnTerminal(question: string): Promise<boolean> {
  const asking = createInterface({ input: process.stdin, output: process.stderr })
  try {
    return /^y(es)?$/i.test((await asking.question(`${question} [y/N] `)).trim())
  } finally {
    asking.close()
  }
}

/** Throws CommandError if the user declines. */
export async function confirmed(question: string, terminal: Terminal, yes = false): Promise<void> {
  const confirm = yes ? undefined : asker(terminal)
  if (confirm && !(await confirm(question))) throw new CommandError('Nothing was changed.')
}

/** Asks before flags are also turned on in a production environment that the command does not name. */
export async function confirmProduction(
  { terminal }: Session,
  flags: readonly Pick<Flag, 'key' | 'enabled'>[],
  { inherited, yes }: { readonly inherited: readonly string[]; readonly yes: boolean | undefined },
): Promise<void> {
  const production = inherited.filter(isProduction).join(', ')
  const off = flags.filter(({ enabled }) => !enabled).map(({ key }) => key)
  if (production === '' || off.length === 0) return
  await confirmed(`Also turn ${off.join(', ')} on in ${production}, which inherits from default?`, terminal, yes)
}
