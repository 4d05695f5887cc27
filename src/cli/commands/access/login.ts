import type { Command } from 'commander'
import { CommandError, RejectedError } from '../../command-error.ts'
import { createApiClient } from '../../connection/api-client.ts'
import { type Profile, profileNotFound, profilesFile, readProfiles, writeProfiles } from '../../connection/profiles.ts'
import { addConnectionOptions, type Start } from '../../connection/session.ts'
import { fetchProvider, openBrowser, signIn } from '../../connection/sign-in.ts'
import { readLoginKey } from '../../input/read-login-key.ts'
import { formatList } from '../../output/table.ts'
import type { Terminal } from '../../output/terminal.ts'

interface LoginOptions {
  readonly name: string
  readonly signIn?: boolean
  readonly readKey?: boolean
  readonly use?: boolean
  readonly namespace?: string
  readonly environment?: string
}

/** `login`, `logout`, `profiles` and `open`. */
export function addLoginCommands(program: Command, start: Start, env: NodeJS.ProcessEnv, terminal: Terminal): void {
  program
    .command('login')
    .argument('<url>', 'node URL, or several separated by commas')
    .description('sign in with single sign-on (SSO), or store an API key, for later commands')
    .option('--sign-in', 'sign in with a browser instead of an API key')
    .option('--name <name>', 'profile name', 'default')
    .option('--read-key', 'read the API key from the terminal or stdin, even if FLAGS_API_KEY is set')
    .option('--no-use', 'save the profile without making it the default, for example for an agent (implies --read-key)')
    .option('-n, --namespace <name>', 'default for later commands')
    .option('-e, --environment <name>', 'default for later commands')
    .addHelpText(
      'after',
      `\nReads the API key from FLAGS_API_KEY, the terminal or stdin. If you have no key, you sign in with a browser. The URLs and the key are saved in ${profilesFile(env)}.`,
    )
    .action(async (url: string, { name, signIn: isSignIn, readKey, use, namespace, environment }: LoginOptions) => {
      const api = createApiClient({ urls: url })
      const issuer = env.FLAGS_API_KEY || isSignIn ? null : await fetchProvider(api)
      const whoami = (apiKey: string | undefined) =>
        createApiClient({ urls: url, apiKey }).request({ method: 'GET', path: '/whoami' })
      const given = isSignIn
        ? ''
        : await readLoginKey({
            variable: env.FLAGS_API_KEY,
            request: readKey ? 'stated' : use === false ? 'implied' : undefined,
            issuer,
            accepts: (key) => whoami(key).then(() => true, falseIfRejected),
            warn: (message) => terminal.err(`warning: ${message}\n`),
          })
      const isPerson = isSignIn || (given === '' && issuer !== null)
      const { apiKey, session } = isPerson ? await signIn(api, terminal) : { apiKey: given }
      const profile: Profile = {
        url,
        ...(apiKey && { apiKey }),
        ...(session && { session }),
        ...(namespace && { namespace }),
        ...(environment && { environment }),
      }
      const { name: caller, role } = (await whoami(apiKey)) as { readonly name: string; readonly role: string }
      const { current, profiles } = readProfiles(env)
      const kept = use === false ? current : name
      writeProfiles({ ...(kept !== undefined && { current: kept }), profiles: { ...profiles, [name]: profile } }, env)
      const source = apiKey && apiKey === env.FLAGS_API_KEY ? ' Using the API key from FLAGS_API_KEY.' : ''
      const next =
        name === 'default' ? '' : use === false ? ` To use it, add --profile ${name}.` : ' Later commands use it.'
      terminal.out(`Logged in to ${url} as ${caller}, role ${role}.${source}${next}\n`)
      if (use !== false && env.FLAGS_API_KEY && apiKey !== env.FLAGS_API_KEY)
        terminal.err('warning: FLAGS_API_KEY overrides this login until you unset it\n')
    })

  addProfileCommands(program, env, terminal)
  addConnectionOptions(program.command('open').description('open the dashboard in your browser')).action(
    start(async ({ api }) => {
      await api.request({ method: 'GET', path: '/health/live' })
      openBrowser(api.url)
      terminal.out(`${api.url}\n`)
    }),
  )
}

function falseIfRejected(error: unknown): false {
  if (error instanceof RejectedError && error.status === 401) return false
  throw error
}

/** `logout` and `profiles`. */
function addProfileCommands(program: Command, env: NodeJS.ProcessEnv, terminal: Terminal): void {
  program
    .command('logout')
    .argument('[name]', 'profile name (default: the current one)')
    .description('delete a saved profile and its API key')
    .action((name: string | undefined) => {
      const { current, profiles } = readProfiles(env)
      const gone = name ?? current
      if (gone === undefined || !Object.hasOwn(profiles, gone))
        throw new CommandError(gone === undefined ? 'There is no current profile.' : profileNotFound(gone, profiles))
      const { [gone]: deleted, ...left } = profiles
      writeProfiles({ ...(current !== gone && current !== undefined && { current }), profiles: left }, env)
      const hasKey = deleted?.apiKey !== undefined && deleted.session === undefined
      const remains = hasKey ? ' Its API key is still valid. To revoke it, run flags-mesh keys revoke.' : ''
      terminal.out(`Deleted the profile ${gone}.${remains}\n`)
    })

  program
    .command('profiles')
    .argument('[name]', 'use this profile by default')
    .description('list your saved profiles')
    .action((name: string | undefined) => {
      const held = readProfiles(env)
      if (name !== undefined) {
        if (!Object.hasOwn(held.profiles, name)) throw new CommandError(profileNotFound(name, held.profiles))
        writeProfiles({ ...held, current: name }, env)
      }
      const current = name ?? held.current
      const rows = Object.entries(held.profiles).map(([profile, { url }]) => [
        profile === current ? '*' : '',
        profile,
        url,
      ])
      terminal.out(formatList([['', 'NAME', 'URL'], ...rows], 'There are no profiles. Store one: flags-mesh login URL'))
    })
}
