import { type Command, Option } from 'commander'
import { describeSchedule } from '../../authoring/description/describe-schedule.ts'
import { listChangedKeys } from '../../authoring/description/entry-text.ts'
import { clusterNow } from '../../base/cluster-clock.ts'
import { abbreviateList } from '../../base/text/list-text.ts'
import { printable } from '../../base/text/printable.ts'
import { personPrefix } from '../../catalog/audit-log/log-entry.ts'
import { CommandError } from '../../cli/command-error.ts'
import { buildApiPath } from '../../cli/connection/api-client.ts'
import { describeSearch } from '../../cli/connection/describe-search.ts'
import {
  addConnectionOptions,
  parseCount,
  reasonOption,
  type Session,
  type Start,
} from '../../cli/connection/session.ts'
import { describeRestrictionScope } from '../../cli/output/change-text.ts'
import { formatAgo, formatUtcTime } from '../../cli/output/format-ago.ts'
import { formatWriteWarnings } from '../../cli/output/format-write-warnings.ts'
import { formatImpact } from '../../cli/output/impact-text.ts'
import { describeReport, listPlannedChanges } from '../../cli/output/import-report.ts'
import { formatPlan } from '../../cli/output/plan.ts'
import { formatList } from '../../cli/output/table.ts'
import type { Terminal } from '../../cli/output/terminal.ts'
import { UsageError } from '../../config/option-parser.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import type { ApiResponse } from '../../schemas/responses.ts'
import { addsSteps, listChangedFlags } from './model/list-changed-flags.ts'
import { listEdits } from './model/list-edits.ts'
import type { ProtectionList } from './schemas.ts'

type Proposal = ApiResponse<'proposal'>

type Protection = ProtectionList['protections'][number]

interface ProtectOptions {
  readonly approvals?: number
  readonly remove?: boolean
  readonly reason?: string
}

/** `protect`, which requires approval for changes to an environment. */
export function addProtectCommand(program: Command, start: Start): void {
  const protect = program
    .command('protect')
    .description('require approval for changes to an environment, or list the protected environments')
    .argument('[environment]', 'such as production')
    .option('--approvals <number>', 'number of approvers, not counting the author (default: 1)', parseCount)
    .addOption(new Option('--remove', 'allow changes without approval').conflicts('approvals'))
    .addOption(reasonOption())
  addConnectionOptions(protect, 'mesh').action(
    start(async ({ api, print, namespace }, environment: string | undefined, options: ProtectOptions) => {
      const { approvals, remove, reason } = options
      if (environment === undefined) {
        if (remove || approvals !== undefined) throw new UsageError('Name the environment, such as production.')
        const response = await api.request({ method: 'GET', path: '/protections', query: { namespace } })
        const { protections } = response as ProtectionList
        const searched =
          protections.length === 0 ? await describeSearch({ api, namespace }, { covers: 'namespaces' }) : ''
        return print(response, () => protectionsTable(protections) + searched)
      }
      if (approvals === 0)
        throw new CommandError('--approvals must be at least 1. To require no approval, use --remove.')
      const target = { path: buildApiPath('protections', environment), query: { namespace, reason } }
      if (remove) {
        await api.request({ method: 'DELETE', ...target })
        return print({ removed: environment }, () => `Changes to ${environment} need no approval.\n`)
      }
      const response = await api.request({ method: 'PUT', ...target, body: JSON.stringify({ approvals }) })
      const made = response as Protection
      const people = made.approvals === 1 ? 'another person' : `${made.approvals} other people`
      await print(made, () => `Changes to ${describeRestrictionScope(made)} need approval from ${people}.\n`)
    }),
  )
}

/** `proposals list`, `show`, `approve`, `decline`, `apply` and `withdraw`. */
export function addProposalCommands(program: Command, start: Start): void {
  const proposals = program.command('proposals').description('review changes that are waiting for approval')

  addConnectionOptions(
    proposals.command('list', { isDefault: true }).description('list the open proposals'),
    'namespaces',
  ).action(
    start(async ({ api, print, namespace }) => {
      const response = await api.request({ method: 'GET', path: '/proposals', query: { namespace } })
      const open = (response as { proposals: readonly Proposal[] }).proposals
      const searched = open.length === 0 ? await describeSearch({ api, namespace }, { covers: 'namespaces' }) : ''
      await print(response, () => proposalsTable(open) + searched)
    }),
  )

  const withId = (name: string, description: string) =>
    addConnectionOptions(
      proposals.command(name).description(description).argument('<id>', 'ID from flags-mesh proposals list'),
    )

  withId('show', 'show a proposal and its reviews').action(
    start(async ({ api, print, terminal }, id: string) => {
      const proposal = (await api.request({
        method: 'GET',
        path: buildApiPath('proposals', id),
        optionalQuery: { impact: 'true' },
      })) as Proposal
      await print(proposal, () => describeProposal(proposal, terminal))
    }),
  )

  for (const [verb, description] of [
    ['approve', 'approve a proposal; the last approval applies it'],
    ['decline', 'decline a proposal'],
  ] as const)
    withId(verb, `${description}; requires flags-mesh login --sign-in`)
      .option('--comment <text>', 'comment for the author')
      .action(
        start(async (session, id: string, { comment }: { readonly comment?: string }) => {
          await decide(session, buildApiPath('proposals', id, verb), { body: JSON.stringify({ comment }) })
          if (verb === 'decline' && !comment?.trim())
            session.warn('the author will not know what to change. Run the command again with --comment')
        }),
      )

  withId('apply', 'apply an approved proposal')
    .option('--emergency', 'apply it without approval (requires the admin role and a reason)')
    .addOption(reasonOption('reason for bypassing approval, recorded in the history'))
    .action(
      start((session, id: string, options: { readonly emergency?: boolean; readonly reason?: string }) => {
        const emergency = options.emergency ? 'true' : undefined
        return decide(session, buildApiPath('proposals', id, 'apply'), { query: { emergency, reason: options.reason } })
      }),
    )

  withId('withdraw', 'delete a proposal').action(
    start(async ({ api, print }, id: string) => {
      await api.request({ method: 'DELETE', path: buildApiPath('proposals', id) })
      await print({ withdrawn: id }, () => `Withdrew ${id}.\n`)
    }),
  )
}

async function decide(
  { api, print }: Session,
  path: string,
  request: { readonly body?: string; readonly query?: Readonly<Record<string, string | undefined>> },
): Promise<void> {
  const proposal = (await api.request({ method: 'POST', path, ...request })) as Proposal
  const { state, required, opinions } = proposal
  const approvals = `${opinions.filter(({ agrees, counts }) => agrees && counts).length} of ${required} approvals`
  const isOverruled = proposal.warnings?.some(({ code }) => code === 'STOP_HOLDS')
  const applied = isOverruled ? 'Applied, except where a switch-off overrides it.' : 'Applied.'
  await print(proposal, () =>
    state === 'applied'
      ? `${applied}\n${formatWriteWarnings(proposal)}`
      : `The proposal is ${state}, with ${approvals}.\n`,
  )
}

function protectionsTable(protections: readonly Protection[]): string {
  return formatList(
    [
      ['ENVIRONMENT', 'NAMESPACE', 'APPROVALS', 'BY'],
      ...protections.map((one) => [one.environment, one.namespace, String(one.approvals), one.createdBy]),
    ],
    'No environment requires approval. Protect one: flags-mesh protect NAME',
  )
}

function proposalsTable(proposals: readonly Proposal[]): string {
  return formatList(
    [
      ['ID', 'STATE', 'CHANGES', 'ENVIRONMENTS', 'REASON', 'PROPOSED'],
      ...proposals.map(({ id, state, changes, environments, reason = '', createdAt, author }) => [
        id,
        state,
        changes.length > 3 ? abbreviateList(listChangedKeys(changes), 1) : listChangedKeys(changes).join(),
        [...new Set(environments.map(({ environment }) => environment))].join(),
        reason,
        `${formatAgo(clusterNow() - Date.parse(createdAt))} by ${author.name}`,
      ]),
    ],
    'No open proposals.',
  )
}

/** People approve what they see, so the settings of new flags are differences too. */
function complete(change: Proposal['changes'][number]) {
  return change.change === 'created' ? { ...change, before: {} } : change
}

/** Describes the schedules that a proposal adds, as `release` does. */
function describePlans(proposal: Proposal): readonly string[] {
  const start = { label: 'after the approval', atMs: clusterNow() }
  return listChangedFlags(proposal)
    .filter((change) => addsSteps(change, 0))
    .map(({ after, environment }) =>
      formatPlan(after.key, environment, describeSchedule(after, environment, start, formatUtcTime)),
    )
}

/** Lists the settings that were saved without approval while they had no effect. */
function describeDormant({ changes }: Proposal): string {
  const dormant = changes.filter(({ before, saved }) => saved && !sameJson(before, saved))
  return dormant.length > 0
    ? `What goes live, including existing settings:\n${listPlannedChanges({ changes: dormant })}`
    : ''
}

function describeProposal(proposal: Proposal, terminal: Terminal): string {
  const { url, state, author, reason, changes, warnings, opinions, required } = proposal
  const isByKey = author.id !== '' && !author.id.startsWith(personPrefix)
  const countChanges = (kind: string) => {
    const count = (change: string) => changes.filter((one) => one.kind === kind && one.change === change).length
    return { created: count('created'), updated: count('updated'), unchanged: 0, deleted: count('deleted') }
  }
  const said = opinions.map(({ by, agrees, comment, counts }) => {
    const verb = `${agrees ? 'approved' : 'declined'}${counts ? '' : ' (no longer counts)'}`
    return `${printable(by.name)} ${verb}${comment === undefined ? '' : `: ${printable(comment)}`}\n`
  })
  return [
    `${url}\n${state}, proposed by ${printable(author.name)}${reason === undefined ? '' : `: ${printable(reason)}`}\n`,
    formatImpact(proposal.impact),
    ...describePlans(proposal),
    describeReport(
      {
        flags: countChanges('flag'),
        segments: countChanges('segment'),
        changes: listEdits(changes).map(complete),
        warnings,
      },
      terminal,
    ),
    describeDormant(proposal),
    required === 0
      ? 'needs no approval, because it no longer affects a protected environment\n'
      : `needs ${required === 1 ? '1 approval' : `${required} approvals`}${isByKey ? ', one more because an API key has proposed it' : ''}\n`,
    ...said,
  ].join('')
}
