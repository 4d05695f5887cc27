import type { Command } from 'commander'
import { describeStep, locateStep } from '../../authoring/description/describe-step.ts'
import { isObject } from '../../base/is-object.ts'
import { printable } from '../../base/text/printable.ts'
import { UsageError } from '../../config/option-parser.ts'
import { pickDecisiveSteps } from '../../evaluation/compile/explain/pick-decisive-steps.ts'
import type { Step } from '../../evaluation/compile/explain/trace.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import { toSharedKey } from '../../evaluation/model/override-keys.ts'
import { parseDigits } from '../../evaluation/model/values/whole-numbers.ts'
import type { ApiResponse } from '../../schemas/responses.ts'
import { CommandError } from '../command-error.ts'
import {
  readDeclaredEnvironments,
  resolveEvaluationEnvironment,
  warnOfImpliedDefault,
} from '../connection/read-environments.ts'
import { readHeldStops, reportStops } from '../connection/read-stops.ts'
import { addConnectionOptions, type Session, type Start } from '../connection/session.ts'
import { splitSetting } from '../input/parse-patch.ts'
import { parseTime } from '../input/time-options.ts'
import { formatTable } from '../output/table.ts'

interface EvaluateOptions {
  /** JSON text. */
  readonly context: string
  readonly user?: string
  readonly at?: string
}

interface BulkOptions extends EvaluateOptions {
  readonly prefix?: string
  readonly tag?: string
}

type Result = Readonly<Record<string, unknown>> &
  Pick<ApiResponse<'evaluation'>, 'differsIn'> & { readonly steps?: readonly Step[] }

/** `eval` and `why`. */
export function addEvaluateCommands(program: Command, start: Start): void {
  const evaluating = (name: string, description: string) =>
    addConnectionOptions(program.command(name).description(description), 'namespace', 'readEnvironment')
      .option('-u, --user <key>', "the user's targeting key")
      .option(
        '-c, --context <json>',
        'user attributes, as {"country":"FR"} or country=FR (repeatable)',
        withAttribute,
        '{}',
      )
      .option('--at <time>', 'evaluate as of this time, such as 2027-01-31T10:00:00Z or -1h', parseTime)

  evaluating('eval', 'evaluate flags for a user')
    .argument('[keys...]', 'flag keys (default: all)')
    .option('--prefix <text>', 'only keys with this prefix')
    .option('--tag <name>', 'only flags with this tag')
    .action(
      start(async (session, keys: readonly string[], options: BulkOptions) => {
        const { api, namespace, environment, print, warn } = session
        const { at, prefix, tag } = options
        const [key] = keys
        if (keys.length !== 1 || prefix !== undefined || tag !== undefined) return evaluateBulk(session, keys, options)
        const context = buildContext(options)
        const body = JSON.stringify({ flagKey: key, context })
        const query = { namespace, environment, at }
        const response = (await api.request({ method: 'POST', path: '/evaluate', query, body })) as Result
        if (response.reason === 'DEFAULT' && !('targetingKey' in context))
          warn('without --user, percentages and individual targets do not apply')
        const evaluated = await resolveEvaluationEnvironment(session)
        await print(response, () => formatTable(toRows({ ...response, environment: evaluated })))
        if (evaluated === defaultEnvironment && (await readDeclaredEnvironments(session)).length > 0) {
          const explained = await api.request({
            method: 'POST',
            path: '/evaluate',
            query: { ...query, explain: 'true' },
            body,
          })
          reportDifferences(session, evaluated, (explained as Result).differsIn)
        }
      }),
    )

  const why = evaluating('why', 'explain step by step why a user gets a variation')
  why
    .argument('<key>', 'flag key')
    .option('--all', 'show every condition, not only the first that fails')
    .action(
      start(async (session, key: string, options: EvaluateOptions & { readonly all?: boolean }) => {
        const { api, namespace, environment, print } = session
        const body = JSON.stringify({ flagKey: key, context: buildContext(options) })
        const query = { namespace, environment, at: options.at, explain: 'true' }
        const response = (await api.request({ method: 'POST', path: '/evaluate', query, body })) as Result
        const { steps = [], differsIn, ...evaluation } = response
        const result = { ...evaluation, environment: await resolveEvaluationEnvironment(session) }
        await print(
          response,
          () =>
            `${formatTable((options.all ? steps : pickDecisiveSteps(steps)).map((step) => stepRow(step, steps)))}\n${formatTable(toRows(result))}`,
        )
        reportDifferences(session, result.environment, differsIn)
        if (options.at === undefined)
          reportStops(session, await readHeldStops({ ...session, environment: result.environment }, key))
      }),
    )
}

function reportDifferences({ terminal }: Session, evaluated: string, differsIn: Result['differsIn'] = []): void {
  if (differsIn.length === 0) return
  const others = differsIn.map(({ environment, variation }) => `${variation ?? "the code's default"} in ${environment}`)
  terminal.err(`${printable(`This is the answer for ${evaluated}. The same user gets ${others.join(' and ')}.`)}\n`)
}

interface BulkResponse {
  readonly flags: readonly {
    readonly key: string
    readonly value?: unknown
    readonly variant?: string
    readonly reason?: string
    readonly errorCode?: string
  }[]
}

async function evaluateBulk(session: Session, keys: readonly string[], options: BulkOptions): Promise<void> {
  const { api, namespace, environment, print } = session
  const { at, prefix, tag } = options
  if (at !== undefined) throw new UsageError('--at works with one flag. Name one.')
  const body = JSON.stringify({ context: buildContext(options) })
  const query = { namespace, environment, prefix, tag, keys: keys.length > 0 ? keys.join() : undefined }
  const response = await api.request({ method: 'POST', path: '/ofrep/v1/evaluate/flags', query, body })
  const { flags } = response as BulkResponse
  const rows = flags.map(({ key, value, variant, reason, errorCode }) => [
    key,
    value === undefined ? '' : formatCell(value),
    variant ?? '',
    errorCode ?? reason ?? '',
  ])
  if (session.terminal.watched) session.terminal.err(`In ${await resolveEvaluationEnvironment(session)}:\n`)
  await print({ flags }, () => formatTable([['KEY', 'VALUE', 'VARIATION', 'REASON'], ...rows]))
  await warnOfImpliedDefault(session)
  const found = new Set(flags.map(({ key }) => key))
  const missing = prefix === undefined && tag === undefined ? keys.filter((key) => !found.has(key)) : []
  if (missing.length > 0) throw new CommandError(`There is no flag ${missing.join(', ')}.`)
}

/** Adds `name=value` to the JSON of the earlier options. Other texts are JSON, and replace it. */
function withAttribute(text: string, earlier: string): string {
  const [name, value] = (!text.trimStart().startsWith('{') && splitSetting(text)) || []
  return name === undefined ? text : JSON.stringify({ ...buildContext({ context: earlier }), [name]: value })
}

function buildContext({ context: text, user }: EvaluateOptions): object {
  try {
    const context = parseDigits(text)
    if (isObject(context)) return user === undefined ? context : { ...context, targetingKey: user }
  } catch {
    // The error below has a better message.
  }
  throw new UsageError(
    `--context must be like country=FR, or a JSON object like {"targetingKey":"user-1"}, not ${text}.`,
  )
}

function toRows(response: object): string[][] {
  return Object.entries(response).map(([name, value]) => [name, formatCell(value)])
}

/** Formats a step as place, result and comparison: `Rule 1  no  country (FR) is one of DE, AT`. */
function stepRow(step: Step, all: readonly Step[]): string[] {
  const { kind, outcome, op, subject, details } = step
  if (kind === 'switch') return ['Switch', outcome ? 'on' : 'off', '']
  const place = locateStep(step, all) || 'Error'
  // The attribute by which a percentage splits: `company is missing, so the last weight applies`.
  const [, effect] = /^the subject is missing, (.*)/.exec(details ?? '') ?? []
  if (effect !== undefined) return [place, 'missing', `${subject} is missing, ${effect.replace('weight', 'variation')}`]
  const none = op === undefined ? 'nothing' : 'no'
  const result = outcome === null ? none : typeof outcome === 'string' ? outcome : outcome ? 'yes' : 'no'
  return [place, result, kindWords[kind]?.(step) ?? describeStep(step)]
}

/** Steps that the page labels in a column of its own. */
const kindWords: Partial<Record<Step['kind'], (step: Step) => string>> = {
  rule: ({ subject, details }) => details ?? (subject === undefined ? 'the whole rule' : `the rule ${subject}`),
  serve: (step) => (step.op === undefined ? 'is the variation that it serves' : describeStep(step)),
  all: () => 'all of these conditions',
  any: () => 'any of these conditions',
  not: () => 'the opposite of this condition',
  segment: ({ subject }) => `in segment ${toSharedKey(subject ?? '')}`,
  listed: (step) => `${describeStep(step)} is ${step.at.endsWith('excluded') ? 'excluded' : 'included'}`,
}

function formatCell(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value)
}
