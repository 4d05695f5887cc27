import type { Command } from 'commander'
import { describeGuard } from '../../../authoring/description/guard-text.ts'
import { joinWithAnd } from '../../../authoring/description/words.ts'
import { listMetricGuards } from '../../../authoring/releases/metric-guards.ts'
import { printable } from '../../../base/text/printable.ts'
import { CommandError } from '../../../cli/command-error.ts'
import { buildApiPath } from '../../../cli/connection/api-client.ts'
import { DryRunOption } from '../../../cli/connection/dry-run.ts'
import { editFlag } from '../../../cli/connection/edit-flags.ts'
import { readAvailable } from '../../../cli/connection/read-optional.ts'
import { readHeldStops, reportStops } from '../../../cli/connection/read-stops.ts'
import {
  addConnectionOptions,
  formatScopeOptions,
  reasonOption,
  type Session,
  type Start,
} from '../../../cli/connection/session.ts'
import { formatWriteWarnings } from '../../../cli/output/format-write-warnings.ts'
import { formatTable } from '../../../cli/output/table.ts'
import { UsageError } from '../../../config/option-parser.ts'
import type { Flag, Guard, Rollout } from '../../../evaluation/model/model.ts'
import { findDefaultRollout } from '../../../evaluation/model/served.ts'
import { describeWarnings } from '../../experiments/cli/describe-warnings.ts'
import { describeGuardState } from '../model/guard-findings.ts'
import { describeMetric } from '../model/metric-reading.ts'
import { guardControl, guardsPatch, withGuards } from '../model/plan-release.ts'
import type { GuardsResponse } from '../schemas.ts'
import {
  chooseGuardEnvironment,
  type GuardOptions,
  toGuardRequest,
  warnOfEvents,
  withGuardOptions,
} from './guard-options.ts'
import { patchRollout } from './patch-rollout.ts'

interface ChangeOptions extends GuardOptions {
  readonly event?: string
  readonly against?: string
  readonly reason?: string
}

/** A rollout whose guards change. */
interface Guarded {
  readonly flag: Flag
  readonly environment: string
  readonly rollout: Rollout
}

const metricAdvice =
  'Change metric guards with release --resume --stop-if, or remove them with release --resume --no-stop-if.'

/** `guards KEY`, `guards add` and `guards remove`. */
export function addGuardCommands(program: Command, start: Start): void {
  const guards = program
    .command('guards')
    .description("show what a rollout's guards have seen, or add or remove a guard")
    .argument('<key>', 'flag key')
    .addHelpText('after', `\n${metricAdvice}`)
  addConnectionOptions(guards, 'namespace', 'environment').action(start(showGuards))

  const changing = (name: string, description: string, change: typeof addGuard) => {
    const command = guards
      .command(name)
      .description(description)
      .usage('[options] <key> --event <name>')
      .argument('[key]', 'flag key')
      .option('--event <name>', 'an event that services report, such as error')
      .addOption(new DryRunOption())
      .addOption(reasonOption())
    return addConnectionOptions(command, 'namespace', 'environment').action(
      start(async (session, key: string | undefined, options: ChangeOptions) => {
        const { event } = options
        // A flag can have the name of the subcommand.
        if (key === undefined && event === undefined) return showGuards(session, name)
        if (key === undefined || !event)
          throw new UsageError(
            `Name the flag and the event: flags-mesh guards ${name} KEY --event error\n${metricAdvice}`,
          )
        await editFlag(session, key, async (flag, conditional) =>
          change(conditional, await findRollout(session, flag), { ...options, event }),
        )
      }),
    )
  }
  withGuardOptions(changing('add', 'add a guard, or replace the one for the same event', addGuard)).option(
    '--against <variation>',
    'compare with this variation (default: the off variation)',
  )
  changing('remove', 'remove the guard for an event', removeGuard)
}

async function showGuards(session: Session, key: string): Promise<void> {
  const { api, namespace, environment, print } = session
  const path = buildApiPath('flags', key, 'guards')
  const report = (await api.request({ method: 'GET', path, query: { namespace, environment } })) as GuardsResponse
  const stops = await readHeldStops({ ...session, environment: environment ?? 'default' }, key)
  const isOff = stops.some(({ action }) => action === 'off')
  const none = report.guards.length === 0 && !report.metrics ? await noGuardsText(session, key) : undefined
  await print(report, () => none ?? describeGuards(report, isOff))
  reportStops(session, stops)
}

/** Names the environments that have guards, or else the command that adds one. */
async function noGuardsText(session: Session, key: string): Promise<string> {
  const { api, namespace, environment = 'default' } = session
  const flag = await readAvailable<Flag>(api, buildApiPath('flags', key), { namespace })
  const guarded = Object.keys(flag?.environments ?? {}).filter((name) => {
    const rollout = flag && findDefaultRollout(flag, name)
    return rollout?.guards?.length || listMetricGuards(rollout).length
  })
  const command = flag && findDefaultRollout(flag, environment) ? `guards add ${key} --event` : `release ${key} --guard`
  const advice =
    guarded.length > 0
      ? `It has guards in ${joinWithAnd(guarded)}: flags-mesh guards ${key}${formatScopeOptions({ namespace, environment: guarded[0] })}`
      : `Add one: flags-mesh ${command} error${formatScopeOptions(session)}`
  return `${printable(`${key} has no guards in ${environment}. ${advice}`)}\n`
}

function describeGuards({ guards, metrics = [], warnings }: GuardsResponse, isOff: boolean): string {
  const share = ({ n, x }: { readonly n: number; readonly x: number }) => (isOff ? '-' : `${x} of ${n}`)
  const rows = guards.map((finding) => {
    const { event, variation, against, served, control } = finding
    const state = isOff ? 'Waits for the flag to be on' : describeGuardState(finding).text
    const guard = describeGuard(finding as unknown as Guard)
    return [event, variation, share(served), `${share(control)} (${against})`, state, guard]
  })
  const tables = [
    [['EVENT', 'VARIATION', 'USERS WITH IT', 'COMPARED WITH', 'STATE', 'GUARD'], ...rows],
    [['STATE', 'GUARD'], ...metrics.map((status) => [describeMetric(status), describeGuard(status)])],
  ].filter((table) => table.length > 1)
  return `${tables.map(formatTable).join('\n')}${describeWarnings(warnings)}`
}

/** Throws CommandError if the flag has no percentages in the environment. */
async function findRollout(session: Session, flag: Flag): Promise<Guarded> {
  const { namespace } = session
  const { key } = flag
  const environment = await chooseGuardEnvironment(session)
  const rollout = findDefaultRollout(flag, environment)
  if (rollout) return { flag, environment, rollout }
  const release = `flags-mesh release ${key} --guard error${formatScopeOptions({ namespace, environment })}`
  throw new CommandError(
    `${key} has no percentage in ${environment}, and a guard compares two groups of users. To start with both, run ${release}`,
  )
}

async function addGuard(session: Session, guarded: Guarded, options: ChangeOptions & { readonly event: string }) {
  const { flag, environment, rollout } = guarded
  const { event, against, reason } = options
  const guards = withGuards(
    rollout.guards,
    [{ ...toGuardRequest(event, options), against }],
    guardControl(flag, environment, rollout),
  )
  const message = `Added a guard to ${flag.key} in ${environment}: ${describeGuard(guards.at(-1) as Guard)}.`
  await writeGuards(session, guarded, { guards, message, reason })
  await warnOfEvents(session, environment, [event])
}

async function removeGuard(session: Session, guarded: Guarded, { event, reason }: ChangeOptions): Promise<void> {
  const { flag, environment, rollout } = guarded
  const { guards: held = [] } = rollout
  const guards = held.filter((guard) => guard.event !== event)
  const others = held.length > 0 ? ` Its guards watch ${held.map((guard) => guard.event).join(', ')}.` : ''
  const advice = listMetricGuards(rollout).length > 0 ? ` ${metricAdvice}` : ''
  if (guards.length === held.length)
    throw new CommandError(`${flag.key} has no guard for ${event} in ${environment}.${others}${advice}`)
  const message = `Removed the guard for ${event} from ${flag.key} in ${environment}.`
  await writeGuards(session, guarded, { guards, message, reason })
}

async function writeGuards(
  session: Session,
  { flag, environment, rollout }: Guarded,
  {
    guards,
    message,
    reason,
  }: { readonly guards: readonly Guard[]; readonly message: string; readonly reason?: string },
): Promise<void> {
  const written = await patchRollout(session, { flag, environment }, guardsPatch(rollout, environment, guards), reason)
  await session.print(written, () => `${printable(message)}\n${formatWriteWarnings(written, environment)}`)
}
