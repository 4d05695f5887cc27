import type { Command } from 'commander'
import { hasExperiment } from '../../../authoring/edits/variations-in-effect.ts'
import { abbreviateList, parseList } from '../../../base/text/list-text.ts'
import { CommandError, RejectedError } from '../../../cli/command-error.ts'
import { buildApiPath } from '../../../cli/connection/api-client.ts'
import { DryRunOption } from '../../../cli/connection/dry-run.ts'
import { editFlag } from '../../../cli/connection/edit-flags.ts'
import {
  addConnectionOptions,
  formatScopeOptions,
  reasonOption,
  type Session,
  type Start,
} from '../../../cli/connection/session.ts'
import { formatUtcTime } from '../../../cli/output/format-ago.ts'
import { formatTable } from '../../../cli/output/table.ts'
import { UsageError } from '../../../config/option-parser.ts'
import type { Experiment, Flag } from '../../../evaluation/model/model.ts'
import { defaultControl } from '../model/default-control.ts'
import { describeSampling } from '../model/describe-sampling.ts'
import type { ExperimentResponse } from '../schemas.ts'
import { describeWarnings } from './describe-warnings.ts'

interface ExperimentOptions {
  readonly event?: readonly string[]
  readonly control?: string
  readonly end?: boolean
  readonly reason?: string
}

/** `experiment`. */
export function addExperimentCommand(program: Command, start: Start): void {
  const experiment = program
    .command('experiment')
    .description('show the results of an experiment (A/B test), or start, change or end it in all environments')
    .argument('<key>', 'flag key')
    .option('--event <names...>', 'start an experiment with the events that you want to increase')
    .option('--control <variation>', 'compare with this variation (default: the off variation)')
    .option('--end', 'end the experiment and keep its final results')
    .addOption(new DryRunOption())
    .addOption(reasonOption())
  addConnectionOptions(experiment, 'namespace', 'environment').action(
    start(async (session, key: string, options: ExperimentOptions) => {
      const { event, control, end } = options
      if (end && (event ?? control) !== undefined)
        throw new UsageError('--end cannot be combined with --event or --control.')
      if (end || event || control !== undefined)
        return editFlag(session, key, (flag, conditional) => changeExperiment(conditional, flag, options))
      const { api, namespace, environment, print } = session
      const path = buildApiPath('flags', key, 'experiment')
      const report = await api.request({ method: 'GET', path, query: { namespace, environment } }).catch((error) => {
        if (!(error instanceof RejectedError && error.code === 'NOT_FOUND')) throw error
        throw new CommandError(
          `${key} has no experiment. Start one: flags-mesh experiment ${key} --event NAME${formatScopeOptions({ namespace })}`,
        )
      })
      await print(report, () => describeResults(report as ExperimentResponse))
    }),
  )
}

async function changeExperiment(session: Session, flag: Flag, options: ExperimentOptions): Promise<void> {
  const { api, namespace, print } = session
  const { event, control, end, reason } = options
  const { key, experiment: held } = flag
  const path = buildApiPath('flags', key)
  if (end && !held) throw new CommandError(`${key} has no experiment.`)
  const names = event?.flatMap(parseList) ?? held?.events.map(({ name }) => name)
  if (!names && !end) throw new UsageError('Set --event to an event that the experiment measures.')
  const metrics = names?.map(
    (name) =>
      held?.events.find((one) => one.name === name) ?? { name, kind: 'conversion' as const, better: 'up' as const },
  )
  const next = { control: control ?? held?.control ?? defaultControl(flag), events: metrics } as Experiment
  const body = JSON.stringify({ experiment: end ? null : next })
  const others = Object.keys(flag.environments ?? {}).filter(
    (name) => name !== session.environment && hasExperiment(flag, name),
  )
  if (session.environment !== undefined && others.length > 0)
    session.warn(
      `all environments share the experiment, so this also ${end ? 'ends' : 'changes'} it in ${abbreviateList(others, 10)}`,
    )
  const response = await api.request({ method: 'PATCH', path, query: { namespace, reason }, body })
  const done = end
    ? `Ended the experiment of ${key}`
    : `${key} measures ${names?.join(', ')}, compared with ${next.control}`
  await print(response, () => `${done}.\n`)
}

function describeResults({ warnings, earlier = [], ...latest }: ExperimentResponse): string {
  return [describeReport(latest) + describeWarnings(warnings), ...earlier.map(describeReport)].join('\n')
}

function describeReport(report: Omit<ExperimentResponse, 'warnings'>): string {
  const { control, verdict, events, subjects, sampledOneIn, endedAt } = report
  const rows = events.flatMap(({ name, kind, variations }) => {
    const formatted = (value: number) =>
      kind === 'conversion' ? `${Number((value * 100).toPrecision(3))} %` : String(Number(value.toPrecision(3)))
    return variations.map(({ variation, subjects, estimate, difference }) => [
      name,
      variation,
      String(subjects),
      formatted(estimate),
      difference ? `${formatted(difference.low)} to ${formatted(difference.high)}` : '',
    ])
  })
  const table = formatTable([['EVENT', 'VARIATION', 'USERS', 'RESULT', `COMPARED WITH ${control}`], ...rows])
  const heading = endedAt ? `Final results, ended ${formatUtcTime(endedAt)}\n` : ''
  const sampling = sampledOneIn ? `\nAbout ${subjects} users. ${describeSampling(sampledOneIn)}\n` : ''
  return `${heading}${verdict}\n\n${table}${sampling}`
}
