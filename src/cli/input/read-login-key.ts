import { fstatSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { ask } from './ask.ts'
import { hasOwnInput, readShortInput } from './own-input.ts'

interface KeySources {
  /** The value of FLAGS_API_KEY. */
  readonly variable: string | undefined
  /** How options ask for another key than that of the variable. Only a `stated` request waits for a silent pipe. */
  readonly request: 'stated' | 'implied' | undefined
  /** The identity provider, with which users without a key sign in. */
  readonly issuer: string | null
  /** Returns true if the node accepts the key. */
  accepts(key: string): Promise<boolean>
  warn(message: string): void
}

/**
 * Returns the API key for `login`, or '' if there is none. A key passed to this command beats the environment variable,
 * because administrators keep their own key there but also log in with others. Scripts that set the variable are not
 * prompted, and their standard input is left alone. Throws CommandError.
 */
export async function readLoginKey({ variable, request, issuer, accepts, warn }: KeySources): Promise<string> {
  const { isTTY } = process.stdin
  const readKey = async (otherwise: string) => (isTTY ? askKey(otherwise) : (await text(process.stdin)).trim())
  if (!variable) return readKey(issuer ? `to sign in with ${issuer}` : 'for a node without keys')
  if (request !== undefined) {
    const isOptional = request === 'implied' && !isTTY
    return (await (isOptional ? readShortInput() : readKey('for the one in FLAGS_API_KEY'))) || variable
  }
  const isNullDevice = !isTTY && fstatSync(0).isCharacterDevice()
  if (isNullDevice) return variable
  if (!isTTY && hasOwnInput()) {
    const input = await readShortInput()
    if (input === '') return variable
    // A revoked or mistyped key must fail. Otherwise, its program would get the rights of the variable.
    if (/^[!-~]+$/.test(input) && (input.startsWith('flags_') || (await accepts(input)))) return input
  }
  warn('used FLAGS_API_KEY. To enter another key, or read it from standard input, add --read-key')
  return variable
}

function askKey(otherwise: string): Promise<string> {
  return ask(`API key (empty ${otherwise}): `, { isSecret: true, advice: 'In a script, set FLAGS_API_KEY.' })
}
