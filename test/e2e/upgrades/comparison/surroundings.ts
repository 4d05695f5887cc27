import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { writeProfiles } from '../../../../src/cli/connection/profiles.ts'
import { runScript } from '../../../support/run-script.ts'

/** Where a script runs its commands. */
export interface Surroundings {
  /** `terminal`: without a person who types. `script`: standard input contains the next line of the script. */
  readonly input: 'terminal' | 'script'
  /** The namespace and the environment are in variables. With `profile`, the command names a profile with others. */
  readonly scope: 'variables' | 'profile'
}

/** Exit codes for commands that have none. */
export const noExit = { waits: -1, tookInput: -2 } as const

interface Place {
  readonly program: string
  readonly folder: string
  readonly surroundings: Surroundings
}

/** Runs one command of a program in a shell. Requests JSON if the command has such output. */
export async function runSurrounded(
  argv: readonly string[],
  variables: Readonly<Record<string, string>>,
  place: Place,
) {
  const { program, folder, surroundings } = place
  const { words, env } =
    argv[0] === 'login' ? { words: argv, env: variables } : connected(argv, variables, surroundings)
  const [outFile, codeFile] = [join(folder, 'out'), join(folder, 'code')]
  rmSync(codeFile, { force: true })
  const lines = `flags-mesh ${words.map(quoted).join(' ')} >out\necho $? >code\n`
  writeFileSync(join(folder, 'script.sh'), lines)
  const hasTerminal = surroundings.input === 'terminal'
  const ended = await runScript(`bash ${hasTerminal ? '' : '<'}script.sh`, { program, env, cwd: folder, hasTerminal })
  const missing = ended.code === 'waits' ? noExit.waits : noExit.tookInput
  const code = existsSync(codeFile) ? Number(readFileSync(codeFile, 'utf8')) : missing
  return { code, out: readFileSync(outFile, 'utf8'), err: ended.out + ended.err }
}

function connected(argv: readonly string[], variables: Readonly<Record<string, string>>, { scope }: Surroundings) {
  const words = [...argv, '--json']
  const take = (option: string) => (words.includes(option) ? words.splice(words.indexOf(option), 2)[1] : undefined)
  const [namespace, environment] = [take('-n'), take('-e')]
  const env = { ...variables, FLAGS_NAMESPACE: namespace, FLAGS_ENVIRONMENT: environment }
  if (scope === 'variables') return { words, env }
  const { FLAGS_URL: url = '', FLAGS_API_KEY: apiKey = '' } = variables
  const others = { ...(namespace && { namespace: 'elsewhere' }), ...(environment && { environment: 'elsewhere' }) }
  writeProfiles({ profiles: { team: { url, apiKey, ...others } } }, variables)
  return { words: [...words, '--profile', 'team'], env }
}

/** Quotes all words except the variable with the URL of the node. */
function quoted(word: string): string {
  return word === '$FLAGS_URL' ? '"$FLAGS_URL"' : `'${word.replaceAll("'", `'\\''`)}'`
}
