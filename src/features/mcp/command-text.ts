import { quoteForShell } from '../../base/text/quote-for-shell.ts'
import type { AgentRequest } from './api.ts'

/** Returns the CLI command that is equivalent to the request, for the user to run. */
export function changeCommand(flag: string, { query = {}, body }: AgentRequest): string {
  const patch = body as Readonly<Record<string, unknown>>
  const isSwitch = Object.keys(patch).join() === 'enabled' && typeof patch.enabled === 'boolean'
  const settings = Object.entries(patch).map(
    ([name, value]) => `${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
  )
  const words = isSwitch ? [patch.enabled ? 'on' : 'off', flag] : ['set', flag, ...settings]
  return commandText(words, query)
}

/** Returns a command with its options, quoted for a POSIX shell. */
export function commandText(words: readonly string[], options: Readonly<Record<string, string | undefined>>): string {
  const given = Object.entries(options).flatMap(([name, value = '']) => {
    if (value === '') return []
    // As a separate word, such a value would look like another option.
    return value.startsWith('-') ? [`--${name}=${value}`] : [`--${name}`, value]
  })
  return ['flags-mesh', ...words, ...given].map(quoteForShell).join(' ')
}
