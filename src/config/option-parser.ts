import { readFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { decodeText } from '../base/text/decode-text.ts'
import { unquote } from './unquote.ts'

/** Invalid usage. The program prints this message and exits with code 2. The message never contains secrets. */
export class UsageError extends Error {}

/** The description of a setting for `--help`, and its sources. */
export interface SettingFacts {
  /** Placeholder for the value in `--help`. Switches have none, and are `true` without a value. */
  readonly value?: string
  readonly help: string
  /** The default as text. If it is computed, `otherwise` describes it. */
  readonly default?: string
  readonly otherwise?: string
  /** True for settings that can also come from the file in `VARIABLE_FILE`, and that errors never show. */
  readonly secret?: true
  /** Returns a sentence about an invalid value for the end of the error, or ''. */
  readonly explain?: (text: string) => string
  /** Returns a probable mistake in a valid value. `typed` is the value with its quotes. */
  readonly findMistake?: (text: string, typed: string) => string | undefined
}

/** A setting, whose value is text. */
export interface Setting<T> extends SettingFacts {
  /** Completes "--port must be ...". */
  readonly wanted: string
  /** Returns null for invalid values. Without a default, gets '' if the setting is missing. */
  readonly read: (text: string) => T | null
}

/** The settings of a program by name. */
export type Settings = Readonly<Record<string, Setting<unknown>>>
export type Values<All extends Settings> = {
  readonly [Name in keyof All]: All[Name] extends Setting<infer T> ? T : never
}

export function defineSetting<T>(facts: SettingFacts, wanted: string, read: (text: string) => T | null): Setting<T> {
  return { ...facts, wanted, read }
}

/** Returns the option (`--mesh-port`) for the name of a setting (`meshPort`). */
function toOptionName(name: string): string {
  return `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`
}

/** Returns the environment variable (`FLAGS_MESH_PORT`) for the name of a setting (`meshPort`). */
function toVariableName(name: string): string {
  return `FLAGS_${toOptionName(name).slice(2).replaceAll('-', '_').toUpperCase()}`
}

interface Given {
  readonly text: string
  /** The text with the quotes that programs keep when they read an env file without a shell. */
  readonly typed: string
  /** The source for error messages: an option, a variable, or the variable with the name of a file. */
  readonly source: string
}

/**
 * Reads all settings from options and variables. Options take precedence. `given` contains the names of the settings
 * that the user set. Throws UsageError that lists unknown, missing and invalid settings.
 */
export function readSettings<All extends Settings>(
  settings: All,
  argv: readonly string[],
  env: NodeJS.ProcessEnv,
): {
  readonly values: Values<All>
  readonly given: ReadonlySet<string>
  /** Warnings about ignored variables, one sentence each. */
  readonly warnings: readonly string[]
  /** Probable mistakes in values that apply, one sentence each. */
  readonly mistakes: readonly string[]
} {
  const options = readOptions(settings, argv)
  const given = new Set<string>()
  const values: Record<string, unknown> = {}
  const complaints: string[] = []
  const mistakes: string[] = []
  for (const [name, { default: preset = '', secret = false, wanted, read, ...facts }] of Object.entries(settings)) {
    const found = options.get(name) ?? readVariable(name, secret, env)
    if (found !== undefined) given.add(name)
    const { text, typed, source } = found ?? { text: preset, typed: preset, source: toOptionName(name) }
    const value = read(text)
    if (value === null)
      complaints.push(`${source} must be ${wanted}${secret ? '' : `, not '${text}'`}.${facts.explain?.(text) ?? ''}`)
    else values[name] = value
    const isEmptySecret = secret && found?.text === ''
    const mistake = isEmptySecret
      ? 'is empty, and has no effect'
      : (quoteMistake(text, source) ?? facts.findMistake?.(text, typed))
    if (mistake !== undefined) mistakes.push(`${source} ${mistake}.`)
  }
  if (complaints.length > 0) throw new UsageError(complaints.join('\n'))
  return { values: values as Values<All>, given, warnings: warningsAbout(settings, env), mistakes }
}

/** Returns the settings for `--help`. */
export function describeSettings(settings: Settings): string {
  const paragraphs = Object.entries(settings).map(([name, { value, help, default: preset, otherwise, secret }]) => {
    const option = value === undefined ? toOptionName(name) : `${toOptionName(name)} ${value}`
    const variables = secret ? `${toVariableName(name)}, ${toVariableName(name)}_FILE` : toVariableName(name)
    const start = option.length < 25 ? option.padEnd(26) : `${option}\n${' '.repeat(28)}`
    return `  ${start}${help}\n${' '.repeat(28)}[${variables}; default: ${preset ?? otherwise ?? 'none'}]`
  })
  return paragraphs.join('\n')
}

function readOptions(settings: Settings, argv: readonly string[]): Map<string, Given> {
  const names = new Map(Object.keys(settings).map((name) => [toOptionName(name).slice(2), name]))
  const isSwitch = (name: string) => settings[name]?.value === undefined
  const options = Object.fromEntries(
    [...names].map(([option, name]) => [option, { type: isSwitch(name) ? ('boolean' as const) : ('string' as const) }]),
  )
  // Not strict, because the messages of `parseArgs` do not fit this program.
  const { tokens } = parseArgs({ args: [...argv], options, strict: false, tokens: true })
  const given = new Map<string, Given>()
  for (const token of tokens) {
    if (token.kind === 'positional') throw new UsageError(`Unexpected argument ${token.value}; see --help.`)
    if (token.kind !== 'option') continue
    const name = names.get(token.name)
    if (name === undefined) throw new UsageError(`There is no option ${token.rawName}; see --help.`)
    if (token.value === undefined && !isSwitch(name))
      throw new UsageError(`${token.rawName} wants a value; see --help.`)
    const text = token.value ?? 'true'
    given.set(name, { text, typed: text, source: token.rawName })
  }
  return given
}

/**
 * True for variables that Kubernetes sets in every pod for a service named `flags`: `FLAGS_PORT=tcp://10.96.0.1:8080`.
 */
function isServiceLink(text: string): boolean {
  return /^(tcp|udp|sctp):\/\//.test(text)
}

/** The environment variables of the CLI commands that talk to a node. */
export const clientVariables = [
  'FLAGS_URL',
  'FLAGS_API_KEY',
  'FLAGS_PROFILE',
  'FLAGS_NAMESPACE',
  'FLAGS_ENVIRONMENT',
] as const
/** Variables of other commands and of easy_cluster.sh. */
const otherVariables = [...clientVariables, 'FLAGS_BASE_PORT', 'FLAGS_CLUSTER_DIR']
/** Further variables of a Kubernetes service: `FLAGS_SERVICE_HOST`, `FLAGS_PORT_8080_TCP_ADDR` … */
const besideLinks = [/_SERVICE_(?:HOST|PORT)/, /_PORT_\d{1,5}_(?:TCP|UDP|SCTP)/]

function warningsAbout(settings: Settings, env: NodeJS.ProcessEnv): string[] {
  const variables = Object.keys(settings).map(toVariableName)
  const secrets = Object.entries(settings).filter(([, { secret }]) => secret)
  const known = new Set<string>([
    ...variables,
    ...secrets.map(([name]) => `${toVariableName(name)}_FILE`),
    ...otherVariables,
  ])
  const ours = Object.entries(env).filter(([name, text]) => name.startsWith('FLAGS_') && text !== '')
  const links = ours.filter(([name, text]) => variables.includes(name) && isServiceLink(text ?? ''))
  const unknown = ours.filter(([name]) => !known.has(name) && !besideLinks.some((pattern) => pattern.test(name)))
  return [
    ...links.map(([name]) => `${name} is a Kubernetes service link: set enableServiceLinks: false`),
    ...unknown.map(([name]) => `${name} is unknown: flags-mesh serve --help lists the variables`),
  ]
}

/**
 * Warns if a variable or file has a quote at only one end. The quote stays in the value, since passwords can contain
 * one.
 */
export function quoteMistake(text: string, source: string): string | undefined {
  if (source.startsWith('-') || !/^["']|["']$/.test(text)) return undefined
  return 'has a quote at only one end, which belongs to the value'
}

/** Reads a variable. Ignores empty ones, because compose and unit files set missing variables to an empty text. */
function readVariable(name: string, secret: boolean, env: NodeJS.ProcessEnv): Given | undefined {
  const given = (typed: string, source: string): Given => ({ text: unquote(typed), typed, source })
  const variable = toVariableName(name)
  const own = given(env[variable] ?? '', variable)
  if (own.text !== '' && !isServiceLink(own.text)) return own
  const source = `${variable}_FILE`
  const path = secret ? unquote(env[source] ?? '') : ''
  return path === '' ? undefined : given(readSecretFile(path, source), source)
}

function readSecretFile(path: string, source: string): string {
  let bytes: Buffer
  try {
    bytes = readFileSync(path)
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    throw new UsageError(`${source} names a file that cannot be read (${reason}).`)
  }
  const decoded = decodeText(bytes)
  if ('text' in decoded) return decoded.text
  throw new UsageError(`${source} names a file that ${decoded.fault}: save it as UTF-8.`)
}
