import { readdirSync, readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { isObject } from '../../src/base/is-object.ts'
import type { runCli } from '../../src/cli/cli.ts'
import { recordingTerminal } from '../cli/recording-terminal.ts'
import { changedResponses } from './compare.ts'
import { correctedInputs } from './corrected-inputs.ts'
import { type Responses, withoutIgnored } from './questions.ts'

/*
 * Input that users of earlier releases have written: commands, requests, documents and settings, also unusual ones.
 * Every release answers all of `inputs/` on a node without data. Add new input at the end of a file.
 */

const folder = join(import.meta.dirname, 'inputs')
const documents = join(folder, 'files')

/** A program that answers input: its command line, and a node with an admin key. */
export interface RespondingSocket {
  readonly runCli: typeof runCli
  readonly url: string
  readonly admin: string
  /** An empty directory for the profiles of the command line. */
  readonly home: string
}

/** What one line of input caused. */
interface Outcome {
  readonly accepted: boolean
  readonly result?: unknown
}

/** Returns the outcomes of all input. Names are the lines, so that a difference can be repeated. */
export async function responseInputs(responding: RespondingSocket): Promise<Responses> {
  const { send, reset } = clientOf(responding)
  const responses: Record<string, Responses[string]> = {}
  const note = async (name: string, lines: readonly string[], respond: (line: string) => Promise<Outcome>) => {
    await reset()
    const outcomes: Outcome[] = []
    for (const line of lines) outcomes.push(await respond(line))
    const { result: stored } = await send('GET', '/export')
    responses[name] = { status: 200, body: { outcomes, stored } }
  }
  for (const lines of scenariosIn('commands.txt'))
    await note(`flags-mesh ${lines.join('; ')}`, lines, (line) => runLine(line, responding))
  for (const lines of scenariosIn('requests.txt'))
    await note(lines.join('; '), lines, (line) => {
      const [, method = '', path = '', body] = /^(\S+) (\S+)(?: (.*))?$/.exec(line) ?? []
      return send(method, path, body)
    })
  for (const file of readdirSync(documents).filter((name) => /\.(?:json|yaml)$/.test(name))) {
    const [text, type] = [readFileSync(join(documents, file), 'utf8'), file.endsWith('.json') ? 'json' : 'yaml']
    // A file in git is imported again and again.
    await note(`import of ${file}`, ['first', 'second'], () => send('POST', '/import', text, `application/${type}`))
  }
  for (const lines of scenariosIn('settings.txt'))
    for (const line of lines)
      responses[`settings ${line}`] = { status: 200, body: await readSettings(line, responding) }
  return responses
}

function scenariosIn(file: string): readonly (readonly string[])[] {
  const text = readFileSync(join(folder, file), 'utf8').trim()
  return text.split(/\n{2,}/).map((scenario) => scenario.split('\n'))
}

function clientOf({ url, admin }: RespondingSocket) {
  async function send(method: string, path: string, body?: string, type = 'application/json'): Promise<Outcome> {
    const response = await fetch(url + path, {
      method,
      headers: { 'x-api-key': admin, ...(body !== undefined && { 'content-type': type }) },
      ...(body !== undefined && { body }),
    })
    const text = await response.text()
    return { accepted: response.ok, ...(response.ok && { result: resultOf(text) }) }
  }
  const reset = async () => {
    for (const namespace of ['default', 'shop'])
      await send('POST', `/import?mode=replace&namespace=${namespace}`, '{"flags": [], "segments": []}')
  }
  return { send, reset }
}

async function runLine(line: string, { runCli, url, admin, home }: RespondingSocket): Promise<Outcome> {
  const { terminal, output } = recordingTerminal()
  const env = { FLAGS_URL: url, FLAGS_API_KEY: admin, XDG_CONFIG_HOME: home, HOME: home }
  const code = await runCli(wordsOf(line), env, async () => undefined, terminal)
  // `diff` reports differences with the code 2.
  const accepted = code === 0 || (line.startsWith('diff ') && output.out !== '')
  return { accepted, ...(accepted && { result: resultOf(output.out) }) }
}

/** Settings with the same meaning in all releases. */
const compared = ['host', 'port', 'meshPort', 'cluster', 'dataDir', 'adminKey', 'name', 'logLevel', 'serverNamespaces']

async function readSettings(
  line: string,
  { runCli }: RespondingSocket,
): Promise<{ readonly outcomes: readonly Outcome[] }> {
  const words = wordsOf(line)
  const variables = words.filter((word) => /^[A-Z_]+=/.test(word))
  const env = Object.fromEntries(variables.map((word) => [word.split('=', 1)[0], word.slice(word.indexOf('=') + 1)]))
  const options = words.filter((word) => !variables.includes(word))
  let settings: Record<string, unknown> = {}
  const serve = async (config: object) => {
    const known = Object.entries(config).filter(([name, value]) => compared.includes(name) && value !== hostname())
    settings = Object.fromEntries(known)
  }
  const code = await runCli(['serve', ...options], env, serve, recordingTerminal().terminal)
  return { outcomes: [{ accepted: code === 0, ...(code === 0 && { result: settings }) }] }
}

/** Splits a line as a shell does. `FILES` is the folder of the documents. */
function wordsOf(line: string): string[] {
  const words = line.match(/(?:[^\s'"]|'[^']*'|"(?:\\.|[^"\\])*")+/g) ?? []
  return words.map((word) =>
    word
      .replaceAll(/'([^']*)'|"((?:\\.|[^"\\])*)"/g, (_, single, double) => single ?? double.replaceAll(/\\(.)/g, '$1'))
      .replace('FILES', documents),
  )
}

/** Returns JSON without times, versions and random keys. Texts for people can change. */
export function resultOf(text: string): unknown {
  try {
    return stable(withoutIgnored(JSON.parse(text)))
  } catch {
    return undefined
  }
}

/** Fields with values of one run, and advice for people. */
const changing = new Set(
  ['version', 'beforeVersion', 'createdAt', 'updatedAt', 'at', 'countedSince', 'id', 'secret', 'plan'].concat([
    'node',
    'nodes',
    'dates',
    'suspendedAt',
    'delayMs',
    'from',
    'warnings',
  ]),
)

function stable(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(stable)
  if (!isObject(value)) return typeof value === 'string' && /^[\w+/=-]{40,}$/.test(value) ? 'random' : value
  const kept = Object.entries(value).filter(([name]) => !changing.has(name))
  return Object.fromEntries(kept.map(([name, inner]) => [name, stable(inner)]))
}

/**
 * Describes accepted input that is now rejected or has another result, except for corrections. What was rejected can be
 * accepted. The rest of its scenario is then not compared, because it has other data.
 */
export function brokenInputs(release: string, recorded: Responses, current: Responses): string[] {
  return Object.entries(recorded).flatMap(([name, response]) => {
    const [was, is] = [bodyOf(response), bodyOf(current[name])]
    const rejected = (index: number) => was.outcomes[index]?.accepted === false
    const end = is.outcomes.findIndex(({ accepted }, index) => accepted && rejected(index))
    const outcomes = was.outcomes.slice(0, end === -1 ? undefined : end)
    const stored = end === -1 ? was.stored : undefined
    const promised = { status: 200, body: { outcomes, ...(stored !== undefined && { stored }) } }
    const now = { status: 200, body: { ...is, outcomes: is.outcomes.slice(0, outcomes.length) } }
    const corrected = correctedInputs.filter((one) => name.includes(one.input) && (one.release ?? release) === release)
    const changes = changedResponses({ [name]: promised }, { [name]: now })
    const isCorrected = (difference: string) =>
      corrected.some(({ field }) => (typeof field === 'string' ? difference.includes(field) : field.test(difference)))
    return changes.filter((change) => !isCorrected(change.slice(name.length)))
  })
}

function bodyOf(response: Responses[string] | undefined) {
  return (response?.body ?? { outcomes: [] }) as { readonly outcomes: readonly Outcome[]; readonly stored?: unknown }
}
