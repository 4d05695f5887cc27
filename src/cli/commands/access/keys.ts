import { type Command, Option } from 'commander'
import type { Warning } from '../../../authoring/warnings/warnings.ts'
import { clusterNow } from '../../../base/cluster-clock.ts'
import { alertActions, keyRoles } from '../../../catalog/access/api-keys.ts'
import type { ApiResponse } from '../../../schemas/responses.ts'
import { buildApiPath } from '../../connection/api-client.ts'
import { addConnectionOptions, parseCount, type Start } from '../../connection/session.ts'
import { readText } from '../../input/text-file.ts'
import { parseTime } from '../../input/time-options.ts'
import { formatAgo } from '../../output/format-ago.ts'
import { formatList } from '../../output/table.ts'

type Key = ApiResponse<'keys'>['keys'][number]

interface NewKeyOptions {
  readonly role: string
  readonly flag?: string
  readonly action: string
  readonly allScopes?: boolean
  readonly browser?: boolean
  readonly namespace?: readonly string[]
  readonly environment?: readonly string[]
  readonly rateLimit?: number
  readonly reviewed?: boolean
  readonly expires?: string
  readonly secretFile?: string
}

/** `keys list`, `keys create` and `keys revoke`. */
export function addKeyCommands(program: Command, start: Start): void {
  const keys = program.command('keys').description('create, list and revoke API keys (requires the admin role)')

  addConnectionOptions(
    keys.command('list', { isDefault: true }).description('list the API keys, without their secrets'),
  ).action(
    start(async ({ api, print }) => {
      const response = await api.request({ method: 'GET', path: '/keys' })
      await print(response, () => formatKeys((response as { keys: readonly Key[] }).keys))
    }),
  )

  const create = keys
    .command('create')
    .description('create an API key and print its secret, which is shown only once')
    .argument('<name>', 'name of the person or service')
    .addOption(new Option('--role <role>', 'what the key is allowed to do').choices(keyRoles).makeOptionMandatory())
    .option('--flag <key>', 'with --role alert: the flag that an alert turns off')
    .addOption(
      new Option('--action <change>', 'with --role alert: turn the flag off, or set its rollout back to 0%')
        .choices(alertActions)
        .default('off'),
    )
    .option('--browser', 'create a browser key, which hides lists of user IDs but lets visitors read the rules')
    .option('-n, --namespace <names...>', 'restrict the key to these namespaces (default with --browser: default)')
    .option('-e, --environment <names...>', 'restrict the key to these environments (default with --browser: default)')
    .option('--all-scopes', 'with --browser: valid for all namespaces and environments')
    .option('--rate-limit <number>', 'requests per minute on each node, or 0 for no limit', parseCount)
    .option(
      '--reviewed',
      'let the key skip approvals, because its changes are reviewed elsewhere, such as in pull requests',
    )
    .option('--expires <time>', 'when the key expires, such as 2027-01-31T00:00:00Z or +90d', parseTime)
    .option(
      '--secret-file <path>',
      'read the secret from this file (- for stdin), for example to keep a token that your apps already use',
    )
  addConnectionOptions(create).action(
    start(async ({ api, print, terminal, warn }, name: string, options: NewKeyOptions) => {
      const { role, flag, action, browser, allScopes, rateLimit, reviewed, expires } = options
      const all = browser && !allScopes ? ['default'] : undefined
      const { namespace = all, environment = all } = options
      const wanted = {
        name,
        role,
        ...(flag !== undefined && { alert: { flag, action } }),
        browser,
        namespaces: namespace,
        environments: environment,
        rateLimit,
        reviewed,
        expiresAt: expires,
        secret: options.secretFile === undefined ? undefined : (await readText(options.secretFile)).trim(),
      }
      const response = await api.request({ method: 'POST', path: '/keys', body: JSON.stringify(wanted) })
      const made = response as Key & { readonly secret: string; readonly warnings?: readonly Warning[] }
      // The secret goes to `out` alone, so that `> key.txt` keeps it.
      await print(made, () => {
        if (browser && namespace && environment)
          terminal.err(`The key is restricted to the namespace ${namespace} and the environment ${environment}.\n`)
        for (const { message } of made.warnings ?? []) warn(message)
        const limit = made.rateLimit ? `${made.rateLimit} requests per minute at each node` : 'no rate limit'
        const isAlert = made.role === 'alert'
        terminal.err(
          `Key ${made.id}, ${limit}. Save its ${isAlert ? 'URL' : 'secret'} now, because it will not be shown again:\n`,
        )
        return isAlert ? `${api.url}/alerts/${made.secret}\n` : `${made.secret}\n`
      })
    }),
  )

  const revoke = keys
    .command('revoke')
    .description('revoke an API key on every node')
    .argument('<id>', 'ID from flags-mesh keys list')
  addConnectionOptions(revoke).action(
    start(async ({ api, print }, id: string) => {
      await api.request({ method: 'DELETE', path: buildApiPath('keys', id) })
      await print({ revoked: id }, () => `Revoked ${id} on all nodes.\n`)
    }),
  )
}

const countedMs = 90 * 86_400_000

/** Returns when a key was last used. Nodes remember this for 90 days. */
function formatLastUse({ createdAt, lastUsedAt }: Pick<Key, 'createdAt' | 'lastUsedAt'>): string {
  if (lastUsedAt !== undefined) return formatAgo(clusterNow() - Date.parse(lastUsedAt))
  return clusterNow() - Date.parse(createdAt) < countedMs ? 'never' : 'not in 90 days'
}

/** Formats a role, noting whether it bypasses approvals. */
export function formatRole({
  role,
  reviewed,
}: {
  readonly role: string
  readonly reviewed?: boolean | undefined
}): string {
  return reviewed ? `${role} (reviewed)` : role
}

function formatKeys(keys: readonly Key[]): string {
  return formatList(
    [
      ['ID', 'NAME', 'ROLE', 'NAMESPACES', 'ENVIRONMENTS', 'EXPIRES', 'CREATED', 'BY', 'LAST USED'],
      ...keys.map((key) => [
        key.id,
        key.name,
        key.alert
          ? `${key.role}: ${key.alert.flag} ${key.alert.action}`
          : key.browser
            ? `${key.role} (browser)`
            : formatRole(key),
        key.namespaces?.join() ?? 'all',
        key.environments?.join() ?? 'all',
        key.expiresAt ?? 'never',
        key.createdAt,
        key.createdBy,
        formatLastUse(key),
      ]),
    ],
    'There are no API keys. Create one: flags-mesh keys create NAME --role evaluate',
  )
}
