import { type Command, Option } from 'commander'
import { roles } from '../../base/roles.ts'
import { RejectedError } from '../../cli/command-error.ts'
import { formatRole } from '../../cli/commands/access/keys.ts'
import { type ApiClient, buildApiPath } from '../../cli/connection/api-client.ts'
import { addConnectionOptions, reasonOption, type Start } from '../../cli/connection/session.ts'
import { formatList } from '../../cli/output/table.ts'
import { UsageError } from '../../config/option-parser.ts'
import type { GrantList, ListedGrant } from './grant-schemas.ts'

interface AllowOptions {
  readonly role: string
  readonly namespace?: readonly string[]
  readonly environment?: readonly string[]
  readonly issuer?: string
  readonly reviewed?: boolean
  readonly reason?: string
}

/** `people allow`, `people list`, `people remove` and `people end`. */
export function addPeopleCommands(program: Command, start: Start): void {
  const people = program
    .command('people')
    .description('grant access to people with single sign-on (SSO), and to CI jobs')

  const allow = people
    .command('allow')
    .description('give a role to everyone whose claim has a value')
    .argument('<claim=value>', 'such as groups=platform or email=*@example.org; * is a wildcard')
    .addOption(new Option('--role <role>', 'what they may do').choices(roles).makeOptionMandatory())
    .option('-n, --namespace <names...>', 'restrict the grant to these namespaces')
    .option('-e, --environment <names...>', 'restrict the grant to these environments')
    .option('--issuer <url>', 'for CI jobs: the issuer of their tokens')
    .option('--reviewed', 'for CI jobs: their changes need no approval, because changes are reviewed in pull requests')
    .addOption(reasonOption())
  addConnectionOptions(allow).action(
    start(async ({ api, print }, text: string, options: AllowOptions) => {
      const { role, namespace, environment, issuer, reviewed, reason } = options
      const [, claim, value] = /^([^=]+)=(.+)$/.exec(text) ?? []
      if (!claim || !value) throw new UsageError(`${text} is not CLAIM=VALUE, such as groups=platform.`)
      const grant = { claim, value, issuer, role, reviewed, namespaces: namespace, environments: environment }
      const request = { method: 'POST', path: '/grants', query: { reason }, body: JSON.stringify(grant) } as const
      const made = (await api.request(request)) as ListedGrant
      await print(made, () => `Everyone with ${made.claim}=${made.value} has the role ${role}.\n`)
    }),
  )

  addConnectionOptions(people.command('list', { isDefault: true }).description('list the rights')).action(
    start(async ({ api, print }) => {
      const response = await api.request({ method: 'GET', path: '/grants' })
      await print(response, () => formatGrants((response as GrantList).grants))
    }),
  )

  const remove = people
    .command('remove')
    .description('revoke a grant, and end the sessions that depend on it')
    .argument('<id>', 'as shown by people list')
    .option('--yes', 'do not warn if you lose your own access')
  addConnectionOptions(remove).action(
    start(async ({ api, print, warn }, id: string, { yes }: { readonly yes?: boolean }) => {
      const { grants } = (await api.request({ method: 'GET', path: '/grants' })) as GrantList
      await api.request({ method: 'DELETE', path: buildApiPath('grants', id) })
      await print({ removed: id }, () => `Removed ${id}.\n`)
      if (!yes && grants.some((grant) => grant.id === id && grant.own))
        warn(
          'without this grant, you are no longer an administrator. To get it back, run flags-mesh people allow with an admin key',
        )
    }),
  )

  const end = people
    .command('end')
    .description("end all of a person's sessions, so that they have to enter their password again")
    .argument('<name>', 'name or ID, as shown in the history')
    .addOption(reasonOption())
  addConnectionOptions(end).action(
    start(async ({ api, print, warn }, name: string, { reason }: { readonly reason?: string }) => {
      await api.request({ method: 'DELETE', path: buildApiPath('sessions', name), query: { reason } })
      const unknown = await whyUnknown(api, name)
      if (unknown !== undefined) warn(unknown)
      await print({ ended: name }, () => (unknown === undefined ? `Ended the sessions of ${name}.\n` : ''))
    }),
  )
}

/** Returns a warning if no person with this name or id has signed in. Older nodes do not know it. */
async function whyUnknown(api: ApiClient, who: string): Promise<string | undefined> {
  const response = await api.request({ method: 'GET', path: '/sessions' }).catch((error: unknown) => {
    if (error instanceof RejectedError && error.status === 404) return undefined
    throw error
  })
  if (response === undefined) return undefined
  const { people } = response as { readonly people: readonly { readonly id: string; readonly name: string }[] }
  const isNamed = (text: string) => text.toLowerCase() === who.toLowerCase()
  if (people.some(({ id, name }) => isNamed(id) || isNamed(name))) return undefined
  const names = [...new Set(people.map(({ name }) => name))]
  const known =
    names.length === 0 ? 'No person has signed in' : `Those who have: ${names.slice(0, namesMax).join(', ')}`
  return `no person named ${who} has signed in during the last 90 days, so no session ended. ${known}`
}

/** Maximum names in a warning. */
const namesMax = 20

function formatGrants(grants: readonly ListedGrant[]): string {
  return formatList(
    [
      ['ID', 'CLAIM', 'ROLE', 'NAMESPACES', 'ENVIRONMENTS', 'ISSUER', 'BY'],
      ...grants.map(({ id, claim, value, namespaces, environments, issuer = 'sign-in', createdBy, ...rights }) => [
        id,
        `${claim}=${value}`,
        formatRole(rights),
        namespaces?.join() ?? 'all',
        environments?.join() ?? 'all',
        issuer,
        createdBy,
      ]),
    ],
    'No person has access through single sign-on. Grant it: flags-mesh people allow groups=NAME --role read',
  )
}
