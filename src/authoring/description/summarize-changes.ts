import type {
  Experiment,
  FlagDefinition,
  Rollout,
  ScheduleStep,
  Serve,
  SwitchStep,
} from '../../evaluation/model/model.ts'
import { bucketsCount } from '../../evaluation/model/names.ts'
import { listPendingSteps } from '../../evaluation/model/pending-steps.ts'
import { resolveDefaultResult, resolveWeights } from '../../evaluation/model/served.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { splitIntoParts } from '../edits/parts.ts'
import { listMetricGuards } from '../releases/metric-guards.ts'
import { describeWaitingSteps, describeWeights, serveLines, type TimeText } from './definition-text.ts'
import { type ChangedSetting, describeChanges } from './describe-changes.ts'
import { formatName } from './format-value.ts'
import { describeGuard } from './guard-text.ts'
import { fallthroughLabel, partLabel } from './part-labels.ts'
import { describeShares } from './settings-text.ts'
import { joinWithAnd } from './words.ts'

/** A changed setting in plain language. */
export interface SummarizedChange extends ChangedSetting {
  readonly label: string
  /** One or a few sentences. Only `removed` and `added` have every detail. */
  readonly summary: string
}

export interface SummaryOptions {
  /** The time of the change, which decides the percentages of a schedule. */
  readonly atMs: number
  readonly time: TimeText
  /** Formats the times in `removed` and `added`, which must differ for different times. Default: `time`. */
  readonly lineTime?: TimeText
  /** Wraps text that can contain words of users. Default: keeps it. */
  readonly isolate?: (text: string) => string
}

/** Lines of a part, or steps of a schedule, in a summary. */
const summarizedMax = 3

/**
 * Summarizes each setting that differs between two versions of a flag or segment. Null means that it does not exist.
 */
export function summarizeChanges(
  before: object | null,
  after: object | null,
  options: SummaryOptions,
): readonly SummarizedChange[] {
  const left = splitIntoParts(before)
  const right = splitIntoParts(after)
  return describeChanges(before, after, options.lineTime ?? options.time).map((stored) => {
    const { path, name, environment } = stored
    const change = name === 'enabled' ? withSwitchWords(stored) : stored
    const flag = (after ?? before) as FlagDefinition
    const label = name === 'fallthrough' ? attempt(() => fallthroughLabel(flag, environment)) : undefined
    const named = { ...change, label: label ?? partLabel(name) }
    const values = [left, right].map((parts) => parts.get(path) ?? parts.get(name))
    const sentences = attempt(() => {
      if (name === 'fallthrough') {
        const isOn = (version: object | null) =>
          resolveDefaultResult(version as FlagDefinition, environment ?? 'default', options.atMs).enabled
        const goesOn = before !== null && after !== null && !isOn(before) && isOn(after)
        return serveSentences(flag, { label: named.label, goesOn }, values as (Serve | undefined)[], options)
      }
      if (name === 'switchSchedule')
        return switchSentences(
          [left, right].map((parts) => (parts.get(path) ?? []) as readonly SwitchStep[]),
          options,
        )
      if (name === 'experiment') return experimentSentences(values as (Experiment | undefined)[], options)
      return name === 'rules' ? ruleSentences(change, options) : []
    })
    return { ...named, summary: sentences?.join('. ') || linesSummary(named, options) }
  })
}

/** Drafts on the page can have any structure. */
function attempt<Result>(describe: () => Result): Result | undefined {
  try {
    return describe()
  } catch {
    return undefined
  }
}

function withSwitchWords(change: ChangedSetting): ChangedSetting {
  const words = (line: string) => line.replace(/^true/, 'on').replace(/^false/, 'off')
  return { ...change, removed: change.removed.map(words), added: change.added.map(words) }
}

/** `Owner: "web" → "payments"` */
function linesSummary({ label, removed, added }: Omit<SummarizedChange, 'summary'>, { isolate }: SummaryOptions) {
  const [left, right] = [removed, added].map((lines) => (isolate ?? String)(shortened(lines).join(', ')))
  if (left && right) return `${label}: ${left} → ${right}`
  return right ? `${label}: added ${right}` : left ? `${label}: removed ${left}` : label
}

function shortened(lines: readonly string[]): readonly string[] {
  return lines.length > summarizedMax ? [...lines.slice(0, summarizedMax), '…'] : lines
}

/** `Added rule 2: if country is one of "DE", serve on`. Returns none if a line is no numbered rule. */
function ruleSentences({ removed, added }: ChangedSetting, { isolate = String }: SummaryOptions): readonly string[] {
  const byNumber = (lines: readonly string[]) =>
    new Map(
      lines.map((line) => /^(\d+)\. (.*?)(?: \(inherited\))?$/s.exec(line)).map((found) => [found?.[1], found?.[2]]),
    )
  const gone = byNumber(removed)
  const come = byNumber(added)
  const numbers = [...new Set([...gone.keys(), ...come.keys()])]
  if (numbers.some((number) => gone.get(number) === come.get(number))) return []
  const sentences = numbers.map((number) => {
    const [was, is] = [gone.get(number), come.get(number)].map((text) => text && isolate(text))
    if (was && is) return `Changed rule ${number}: ${was} → ${is}`
    return is ? `Added rule ${number}: ${is}` : `Removed rule ${number}: ${was}`
  })
  return shortened(sentences)
}

/** `Scheduled to turn on at 1 Feb 2027, 09:00 UTC` */
function switchSentences(
  [before = [], after = []]: readonly (readonly SwitchStep[])[],
  { atMs, time }: SummaryOptions,
) {
  const describe = ({ at, enabled }: SwitchStep) => `to turn ${enabled ? 'on' : 'off'} at ${time(at)}`
  const canceled = without(before, after).filter(({ at }) => Date.parse(at) > atMs)
  return shortened([
    ...without(after, before).map((step) => `Scheduled ${describe(step)}`),
    ...canceled.map((step) => `No longer scheduled ${describe(step)}`),
  ])
}

function experimentSentences(
  [before, after]: readonly (Experiment | undefined)[],
  { isolate = String }: SummaryOptions,
) {
  if (!after) return ['Ended the experiment']
  const events = isolate(joinWithAnd(after.events.map(({ name }) => formatName(name))))
  return [
    `${before ? 'Changed the' : 'Started an'} experiment: it measures ${events}, compared with ${isolate(formatName(after.control))}`,
  ]
}

/**
 * Describes what changes immediately, then the schedule, the guards and the other settings of a rollout. If the flag
 * goes on, no user had the former percentages, so the sentence leaves them out.
 */
function serveSentences(
  flag: FlagDefinition,
  { label, goesOn }: { readonly label: string; readonly goesOn: boolean },
  [before, after]: readonly (Serve | undefined)[],
  options: SummaryOptions,
): readonly string[] {
  if (!before || !after) return []
  const { atMs, time, isolate = String } = options
  const [was, is] = [before, after].map((serve) => isolate(currentText(serve, atMs, time)))
  const [former, next] = [before, after].map((serve): Partial<Rollout> => ('rollout' in serve ? serve.rollout : {}))
  const pending = ({ schedule = [] }: Partial<Rollout> = {}) => schedule.filter(({ at }) => Date.parse(at) > atMs)
  const steps = (all: readonly ScheduleStep[]) => {
    const shares = all.map(({ weights }) => isolate(describeShares(flag, weights)))
    const first = time(all[0]?.at ?? '')
    if (all.length === 1) return `${shares[0]} for ${first}`
    const named = all.length > summarizedMax ? [...shares.slice(0, summarizedMax - 1), '…', shares.at(-1)] : shares
    return `${all.length} steps (${named.join(' → ')}), starting ${first}`
  }
  const canceled = without(pending(former), pending(next))
  const scheduled = without(pending(next), pending(former))
  const listGuards = (rollout?: Partial<Rollout>) => [...(rollout?.guards ?? []), ...listMetricGuards(rollout)]
  const guards = (verb: string, own?: Partial<Rollout>, other?: Partial<Rollout>) =>
    without(listGuards(own), listGuards(other)).map((guard) => `${verb} a guard: ${isolate(describeGuard(guard))}`)
  return [
    ...(was === is ? [] : [`${label} gets ${is}${goesOn ? '' : ` instead of ${was}`}`]),
    ...(canceled.length > 0
      ? [next?.release?.suspendedAt ? 'Put the release on hold' : `Canceled ${steps(canceled)}`]
      : []),
    ...(scheduled.length > 0 ? [`Scheduled ${steps(scheduled)}`] : []),
    ...waitingSentences(former, next, options),
    ...guards('Removed', former, next),
    ...guards('Added', next, former),
  ]
}

function waitingSentences(
  former: Partial<Rollout> | undefined,
  next: Partial<Rollout> | undefined,
  { atMs, isolate = String }: SummaryOptions,
): readonly string[] {
  // Metric guards get their own sentences.
  if (sameJson({ ...former?.waitingSteps, stopIf: null }, { ...next?.waitingSteps, stopIf: null })) return []
  if (next?.waitingSteps) return [`Planned ${isolate(describeWaitingSteps(next.waitingSteps))}`]
  const isComplete = sameJson(listPendingSteps(former, atMs).at(-1)?.weights, next?.weights)
  return [isComplete ? 'Took the last step' : 'Canceled the remaining steps']
}

/** Describes a serve at a time, without its schedule and its guards: `25% on and 75% off, split by company`. */
function currentText(serve: Serve, atMs: number, time: TimeText): string {
  if (!('rollout' in serve)) return serveLines(serve, time).join(', ')
  const {
    schedule: _schedule,
    guards: _guards,
    waitingSteps: _steps,
    release: _release,
    bandit,
    ...rollout
  } = serve.rollout
  const weights = resolveWeights(serve, atMs)
  const whole = weights.find(({ weight }) => weight === bucketsCount)
  const [, ...settings] = serveLines({ rollout }, time)
  const automatic = bandit ? [`set by a bandit for ${formatName(bandit.event)}`] : []
  return [whole ? formatName(whole.variation) : describeWeights(weights), ...settings, ...automatic].join(', ')
}

function without<Item>(items: readonly Item[], others: readonly Item[]): readonly Item[] {
  return items.filter((item) => !others.some((other) => sameJson(item, other)))
}
