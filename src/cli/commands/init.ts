import type { Command } from 'commander'
import type { z } from 'zod'
import { pluralize } from '../../authoring/description/words.ts'
import { allNamespaces } from '../../base/register-keys.ts'
import { abbreviateList, parseList } from '../../base/text/list-text.ts'
import type { initReport } from '../../schemas/environments.ts'
import type { ApiClient } from '../connection/api-client.ts'
import { buildApiPath } from '../connection/api-client.ts'
import { readAvailable } from '../connection/read-optional.ts'
import { addConnectionOptions, reasonOption, type Start } from '../connection/session.ts'
import { requireConfirmation } from '../input/confirm.ts'

type Report = z.infer<typeof initReport>

interface InitOptions {
  readonly dryRun?: boolean
  readonly extendProtections?: boolean
  readonly yes?: boolean
  readonly reason?: string
}

/** `init`. */
export function addInitCommand(program: Command, start: Start): void {
  const init = program
    .command('init')
    .argument('<environments...>', 'such as staging production')
    .description('declare environments for all namespaces; from then on, flag changes must specify one')
    .option('--extend-protections', 'extend protections that cover only some namespaces to all of them')
    .option('--dry-run', 'show the plan without changing anything')
    .option('--yes', 'skip the confirmation')
    .addOption(reasonOption())
  addConnectionOptions(init).action(
    start(
      async (
        { api, print, terminal, warn },
        names: readonly string[],
        { dryRun, extendProtections, yes, reason }: InitOptions,
      ) => {
        const body = JSON.stringify({ environments: names.flatMap(parseList) })
        const send = async (query: Readonly<Record<string, string | undefined>>) =>
          (await api.request({ method: 'POST', path: '/init', query, body })) as Report
        const plan = await send({ dryRun: 'true' })
        const partial = await readPartialProtections(api, plan)
        for (const { environment, namespaces } of partial) {
          const state = `${environment} is protected only in ${abbreviateList(namespaces, 10)}`
          if (extendProtections) terminal.err(`${state}. The protection will cover all namespaces.\n`)
          else warn(`${state}. To cover all namespaces, run init with --extend-protections`)
        }
        if (dryRun) return print(plan, () => describePlan(plan))
        if (plan.namespaces.length > 0 && plan.environments.some(({ created }) => created)) {
          terminal.err(describePlan(plan))
          await requireConfirmation('Declare these environments?', terminal, yes)
        }
        const report = await send({ reason })
        for (const { environment, approvals } of extendProtections ? partial : [])
          await api.request({
            method: 'PUT',
            path: buildApiPath('protections', environment),
            query: { reason },
            body: JSON.stringify({ approvals }),
          })
        const list = new Intl.ListFormat('en').format(report.environments.map(({ name }) => name))
        await print(report, () => `All namespaces have ${list}. New flags are off there, and changes need -e.\n`)
      },
    ),
  )
}

/** The lowest number of approvals is the one to extend, because a stricter namespace keeps its own. */
async function readPartialProtections(api: ApiClient, plan: Report) {
  type Protection = { readonly namespace: string; readonly environment: string; readonly approvals: number }
  const { protections = [] } =
    (await readAvailable<{ readonly protections: readonly Protection[] }>(api, '/protections')) ?? {}
  return plan.environments.flatMap(({ name: environment }) => {
    const own = protections.filter((one) => one.environment === environment)
    const namespaces = own.map(({ namespace }) => namespace)
    if (own.length === 0 || namespaces.includes(allNamespaces)) return []
    return { environment, namespaces, approvals: Math.min(...own.map(({ approvals }) => approvals)) }
  })
}

function describePlan({ environments, namespaces }: Report): string {
  const lines = environments.map(({ name, created, flags, on }) => {
    if (!created) return `  ${name}: already declared`
    return `  ${name}: new${flags > 0 ? `; separate on/off state for ${pluralize(flags, 'flag')} (${on} on)` : ''}`
  })
  const effect =
    'Users keep getting the same values. Scripts that change flags without naming an environment will fail.'
  return `${[`Plan for ${pluralize(namespaces.length, 'namespace')} and all future ones:`, ...lines, effect].join('\n')}\n`
}
