import { type Command, InvalidArgumentError, Option, type OptionValues } from 'commander'
import { printable } from '../../base/text/printable.ts'
import { UsageError } from '../../config/option-parser.ts'
import { resolveTimes } from '../input/time-options.ts'
import type { Terminal } from '../output/terminal.ts'
import { type ApiClient, buildAuthHeaders, createApiClient } from './api-client.ts'
import { DryRunFinished, stopAtWrite, wantsDryRun } from './dry-run.ts'
import { withFlagSuggestion } from './flag-suggestion.ts'
import { ImpactReporter } from './impact-reporter.ts'
import { Results } from './results.ts'
import { readFreshProfile } from './sign-in.ts'

/** Options of every command that uses a node. */
export interface SessionOptions {
  readonly url?: string
  readonly profile?: string
  readonly output?: 'table' | 'json' | 'yaml'
  readonly json?: boolean
  readonly namespace?: string
  readonly environment?: string
}

/** A command's connection to the mesh and the terminal. */
export interface Session {
  readonly api: ApiClient
  readonly terminal: Terminal
  readonly namespace: string | undefined
  readonly environment: string | undefined
  /** Says what users get after the writes of the command. Runs at its end. */
  printResults(): Promise<void>
  /** Shows what the command is about to do, including who is affected. `printResults` does not repeat that. */
  printPlan(text: string): void
  /** Headers with the API key. */
  readonly credentials: Readonly<Record<string, string>>
  /** Reports a probable mistake on standard error. The command continues. */
  warn(message: string): void
  /** Writes the response as JSON or YAML if requested, otherwise as text. */
  print(response: unknown, text: () => string): Promise<void>
  /** Returns a client for another node of the mesh. */
  at(url: string): ApiClient
}

/** Options take precedence over variables, and these over the default profile. */
const precedence = `
The URL comes from --url, --profile, FLAGS_URL or your saved login, and defaults to http://127.0.0.1:8080.
You can separate several URLs with commas: if a node is down, the command uses the next one.
The API key comes from --profile, FLAGS_API_KEY or your saved login.
FLAGS_NAMESPACE and FLAGS_ENVIRONMENT take precedence over all profiles.`

/** The options that identify flags, by what a command covers without them. */
const scopeHelp = {
  namespace: ['-n, --namespace <name>', 'namespace (default: default)'],
  namespaces: ['-n, --namespace <name>', 'namespace (default: all)'],
  mesh: ['-n, --namespace <name>', 'namespace (default: all; without init: default)'],
  environment: ['-e, --environment <name>', 'environment, required for changes after init (default: default)'],
  readEnvironment: ['-e, --environment <name>', 'environment (default: default)'],
  environments: ['-e, --environment <name>', 'environment (default: all)'],
} as const

/** Adds the common options, and those of `scope`. */
export function addConnectionOptions(command: Command, ...scope: readonly (keyof typeof scopeHelp)[]): Command {
  for (const [flags, description] of scope.map((name) => scopeHelp[name])) command.option(flags, description)
  return command
    .option('--url <urls>', 'load balancer or node URLs')
    .option('--profile <name>', 'a profile saved by flags-mesh login')
    .addOption(new Option('-o, --output <form>', 'output format').choices(['table', 'json', 'yaml']))
    .option('--json', 'same as --output json')
    .addHelpText('after', precedence)
}

/** Returns the `--reason` option for commands that write. */
export function reasonOption(description = 'reason, stored in the history'): Option {
  return new Option('--reason <text>', description)
}

/** Returns a `--yes` option for a command that does not prompt, so that existing scripts keep working. */
export function formerYesOption(): Option {
  return new Option('--yes', 'accepted for scripts; this command never prompts')
}

/** Returns the options that point a suggested command at the same flags, such as ` -n shop -e production`. */
export function formatScopeOptions({
  namespace,
  environment,
}: Partial<Pick<Session, 'namespace' | 'environment'>>): string {
  return `${namespace ? ` -n ${namespace}` : ''}${environment ? ` -e ${environment}` : ''}`
}

/** Parses the value of an option. Throws InvalidArgumentError unless it is a whole number. */
export function parseCount(text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text)
  throw new InvalidArgumentError('It must be a whole number.')
}

/** Throws CommandError and UsageError. */
export async function openSession(
  options: SessionOptions,
  env: NodeJS.ProcessEnv,
  terminal: Terminal,
): Promise<Session> {
  const isStated = options.profile !== undefined
  const variables = isStated ? { ...env, FLAGS_API_KEY: undefined } : env
  const profile = await readFreshProfile(options.profile ?? env.FLAGS_PROFILE, variables)
  const warned = new Set<string>()
  const warn = (message: string) => {
    // Each request of a command can return the same warning.
    if (!warned.has(message)) terminal.err(`warning: ${printable(message)}\n`)
    warned.add(message)
  }
  // Administrators have their own key in a variable, and the profile of an agent must not get its rights. The key of a
  // profile is valid only for its mesh, so the URL follows the key.
  const select = (variable: string | undefined, stored: string | undefined) =>
    isStated ? (stored ?? variable) : (variable ?? stored)
  const results = new Results()
  const access = {
    urls: options.url ?? select(env.FLAGS_URL, profile?.url) ?? localNode(env),
    apiKey: select(env.FLAGS_API_KEY, profile?.apiKey),
    onWarning: warn,
    onWrite: results.take.bind(results),
  }
  if (env.FLAGS_API_KEY && access.apiKey !== env.FLAGS_API_KEY)
    warn(`using the key from the profile ${options.profile}, not FLAGS_API_KEY`)
  if (env.FLAGS_URL && options.url === undefined && access.urls !== env.FLAGS_URL)
    warn(`using the URL from the profile ${options.profile}, not FLAGS_URL. --url overrides both`)
  const resolveScope = (name: 'namespace' | 'environment', variable: string) => {
    const given = env[variable]
    const stored = profile?.[name]
    if (isStated && options[name] === undefined && given && stored && given !== stored)
      warn(`used the ${name} ${given} of ${variable}, not ${stored} of the profile. --${name} overrides both`)
    return options[name] ?? given ?? stored
  }
  const output = options.json ? 'json' : options.output

  const impact = new ImpactReporter()
  const api = impact.wrap(createApiClient(access))
  const namespace = resolveScope('namespace', 'FLAGS_NAMESPACE')
  const environment = resolveScope('environment', 'FLAGS_ENVIRONMENT')
  results.markNamed(environment)
  return {
    api,
    terminal,
    warn,
    namespace,
    environment,
    async printResults() {
      const lines = (output ?? 'table') === 'table' ? await results.describe(api) : ''
      if (lines !== '') terminal.out(lines)
      terminal.err((lines === '' ? results.describeOthers() : '') + impact.describe())
    },
    printPlan(text) {
      terminal.err(text)
      impact.markShown()
    },
    credentials: buildAuthHeaders(access),
    at: (url) => createApiClient({ ...access, urls: url }),
    async print(response, text) {
      if (output === 'json') terminal.out(`${JSON.stringify(response)}\n`)
      else if (output === 'yaml') terminal.out(await toYaml(response))
      else terminal.out(text())
    },
  }
}

/**
 * Returns the URLs of a node on this machine. In a container, the command has the settings of the node, so it tries the
 * configured port first.
 */
function localNode({ FLAGS_PORT: port = '', FLAGS_TLS_CERT: certificate }: NodeJS.ProcessEnv): string {
  const configured = `${certificate ? 'https' : 'http'}://127.0.0.1:${/^[1-9]\d*$/.test(port) ? port : 8080}`
  return [...new Set([configured, 'http://127.0.0.1:8080'])].join()
}

/** Quotes texts such as `on` and `no`, which YAML 1.1 parses as booleans. Loads the library on demand. */
export async function toYaml(value: unknown): Promise<string> {
  const { stringify } = await import('yaml')
  return stringify(value, { lineWidth: 0, compat: 'yaml-1.1' })
}

/**
 * Wraps functions that take a session as Commander actions:
 * `start(async (session, key: string, options: Options) => …)`. Includes the options of parent commands, because
 * Commander assigns shared options to the parent. Rejects empty arguments, which come from unset variables.
 */
export function createSessionStarter(env: NodeJS.ProcessEnv, terminal: Terminal) {
  return <Given extends unknown[]>(run: (session: Session, ...given: Given) => Promise<void>) =>
    async (...given: unknown[]): Promise<void> => {
      const command = given.at(-1) as Command
      const empty = command.registeredArguments.find((_, index) => [given[index]].flat().includes(''))
      if (empty) throw new UsageError(`The argument ${empty.name()} is empty. Is a variable missing?`)
      const isDryRun = wantsDryRun(command)
      const options: OptionValues = { ...command.optsWithGlobals(), ...(isDryRun && { yes: true }) }
      const session = await openSession(options, env, terminal)
      try {
        await run(
          isDryRun ? { ...session, api: stopAtWrite(session.api) } : session,
          ...([...given.slice(0, -2), await resolveTimes(options, session.api)] as Given),
        )
      } catch (error) {
        if (!(error instanceof DryRunFinished)) throw await withFlagSuggestion(error, session)
        await session.print(error.report, () => error.describe(session.environment))
      } finally {
        // Also after a failure, such as a timeout of `--wait`.
        await session.printResults()
      }
    }
}
export type Start = ReturnType<typeof createSessionStarter>

/** Adds the commands of a feature. */
export type AddCommands = (program: Command, start: Start, env: NodeJS.ProcessEnv, terminal: Terminal) => void

/** A heading of `--help`. */
export type CommandGroup = 'flags' | 'releases' | 'targeting' | 'history' | 'integrations' | 'access' | 'nodes'
