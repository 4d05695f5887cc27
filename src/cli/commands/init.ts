import type { Command } from 'commander'
import type { z } from 'zod'
import { counted } from '../../authoring/description/words.ts'
import { parseList } from '../../base/text/list-text.ts'
import type { initReport } from '../../schemas/environments.ts'
import { reasonOption, type Start, talking } from '../connection/session.ts'
import { confirmed } from '../input/confirm.ts'

type Report = z.infer<typeof initReport>

interface InitOptions {
  readonly dryRun?: boolean
  readonly yes?: boolean
  readonly reason?: string
}

/** `init`. */
export function addInitCommand(program: Command, start: Start): void {
  const init = program
    .command('init')
    .argument('<environments...>', 'such as staging production')
    .description('declare the environments of all namespaces; changes of flags must then name one')
    .option('--dry-run', 'show the plan without changing anything')
    .option('--yes', 'skip the confirmation')
    .addOption(reasonOption())
  talking(init).action(
    start(async ({ api, print, terminal }, names: readonly string[], { dryRun, yes, reason }: InitOptions) => {
      const body = JSON.stringify({ environments: names.flatMap(parseList) })
      const send = async (query: Readonly<Record<string, string | undefined>>) =>
        (await api.request({ method: 'POST', path: '/init', query, body })) as Report
      const plan = await send({ dryRun: 'true' })
      if (dryRun) return print(plan, () => describePlan(plan))
      if (plan.namespaces.length > 0 && plan.environments.some(({ created }) => created)) {
        terminal.err(describePlan(plan))
        await confirmed('Declare these environments?', terminal, yes)
      }
      const report = await send({ reason })
      const list = new Intl.ListFormat('en').format(report.environments.map(({ name }) => name))
      await print(report, () => `All namespaces have ${list}. New flags are off there, and changes need -e.\n`)
    }),
  )
}

function describePlan({ environments, namespaces }: Report): string {
  const lines = environments.map(({ name, created, flags, on }) => {
    if (!created) return `  ${name}: already declared`
    return `  ${name}: new${flags > 0 ? `; ends the inheritance of the switch for ${counted(flags, 'flag')} (${on} on)` : ''}`
  })
  const effect = 'No evaluation changes. Scripts that change flags without naming an environment will fail.'
  return `${[`Plan for ${counted(namespaces.length, 'namespace')} and all future ones:`, ...lines, effect].join('\n')}\n`
}
