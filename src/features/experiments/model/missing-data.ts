import type { Now } from '../../../base/clock.ts'
import { sampledVariationsMax } from '../../../base/limits.ts'
import type { Steps } from '../../../base/pauses/steps.ts'
import { type Cell, clientReason, missingReason } from '../../../counters/evaluations/cells.ts'
import { parseInstant } from '../../../evaluation/compile/time/instant.ts'
import { getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { parseClients } from '../../usage/model/clients.ts'
import type { TakeCount } from '../../usage/model/read-counts.ts'
import type { Usage } from '../../usage/model/usage.ts'
import type { ComparedRollout } from './active-comparisons.ts'
import type { Comparison } from './comparison.ts'
import type { OutcomeTracker } from './outcome-tracker.ts'
import type { ReceivedData } from './received-data.ts'

/** Evaluations without exposures, and users without an event, from which on a comparison probably lacks data. */
const evaluationsMin = 10
const subjectsMin = 100

/** An experiment, the guards of a rollout or a bandit of one flag, whose environment has its own data. */
interface ComparedFlag {
  readonly flag: Flag
  readonly environment: string
}

/** The data that a comparison lacks. */
export interface MissingData {
  readonly namespace: string
  readonly key: string
  readonly environment: string
  readonly kind: Comparison['kind']
  readonly missing: 'exposures' | 'events'
  /** The cause in one or two sentences. */
  readonly message: string
}

interface Evaluated {
  evaluations: number
  readonly clients: Set<string>
}

/**
 * Finds the flags whose comparisons lack data: users without events, or evaluations without users. Yields regularly, so
 * that callers can avoid blocking the event loop.
 */
export function* findMissingData(
  compared: readonly ComparedFlag[],
  { usage, outcomes }: { readonly usage: Usage; readonly outcomes: Pick<OutcomeTracker, 'received'> },
  now: Now,
): Generator<undefined, MissingData[]> {
  if (compared.length === 0) return []
  const evaluated = yield* countEvaluations(compared, usage, now)
  const missing: MissingData[] = []
  for (const { flag, environment } of compared) {
    const { namespace, key } = flag
    const used = evaluated.get(toFlagId(namespace, environment, key)) ?? { evaluations: 0, clients: new Set() }
    for (const received of outcomes.received(flag, environment, now.wallMs)) {
      const found = explainLeftOut(received) ?? findCause(received, used, hasPercentage(flag, environment))
      if (found) missing.push({ namespace, key, environment, kind: received.kind, ...found })
    }
    yield
  }
  return missing
}

/** Returns the names of the API keys that have evaluated each of these flags, by comparison. */
export function* findServices(
  compared: readonly ComparedRollout[],
  usage: Usage,
  now: Now,
): Steps<ReadonlyMap<string, readonly string[]>> {
  const evaluated = yield* countEvaluations(compared, usage, now)
  return new Map(
    compared.map(({ id, flag, environment }) => [
      id,
      parseClients(evaluated.get(toFlagId(flag.namespace, environment, flag.key))?.clients ?? []).services,
    ]),
  )
}

type Cause = Pick<MissingData, 'missing' | 'message'>

/** Returns whether a percentage can decide who gets which variation. */
function hasPercentage(flag: Flag, environment: string): boolean {
  const { fallthrough, rules = [] } = getEffectiveSettings(flag, environment).targeting
  return [fallthrough, ...rules.map(({ serve }) => serve)].some((serve) => serve && 'rollout' in serve)
}

/** Returns why a comparison leaves out many users. A few are normal, because some addresses have many visitors. */
export function explainLeftOut({ subjects = 0, leftOut }: ReceivedData): Cause | undefined {
  const byAddress = leftOut('address')
  const byAttributes = leftOut('attributes')
  if (byAddress >= Math.max(evaluationsMin, subjects)) {
    const message = `${subjects} users count, and at least ${byAddress} do not, because only a few users of a browser key count per address and hour. Behind a proxy, start the nodes with --trust-proxy.`
    return { missing: 'exposures', message }
  }
  if (byAttributes < evaluationsMin) return undefined
  const message = `The reports of at least ${byAttributes} users do not count, because the SDK omits attributes of anonymous users and private attributes. Compare only one percentage of this flag, and split it by the key of the context.`
  return { missing: 'events', message }
}

function findCause({ subjects, unserved, events }: ReceivedData, used: Evaluated, isSplit: boolean): Cause | undefined {
  if (subjects === undefined) {
    const message = `Not counted: the cluster already compares the maximum of ${sampledVariationsMax} variations. End another experiment or rollout.`
    return used.evaluations >= evaluationsMin ? { missing: 'exposures', message } : undefined
  }
  if (subjects === 0) {
    const found = unexposed(events, used)
    const message = 'No percentage decides who gets which variation. Give each variation a share of the users.'
    return found && !isSplit ? { ...found, message } : found
  }
  if (subjects < subjectsMin) return undefined
  if (unserved !== undefined) {
    const message = `No user got "${unserved}", with which the others are compared. Give it a share of the users.`
    return { missing: 'exposures', message }
  }
  const message = events.map(explainMissingEvent).find((text) => text !== undefined)
  return message === undefined ? undefined : { missing: 'events', message }
}

/** Returns why a comparison has no users. */
function unexposed(events: ReceivedData['events'], { evaluations, clients }: Evaluated): Cause | undefined {
  // Keys for one environment read this message, and see no names of other keys.
  const families = parseClients(clients).clients
  const by = families.length === 0 ? '' : ` by ${families.join(', ')}`
  if (evaluations >= evaluationsMin)
    return {
      missing: 'exposures',
      message: `${evaluations} evaluations${by}, but no client reported which user got which variation. Unleash SDKs and flagd providers cannot report it.`,
    }
  const arriving = events.find(({ arrives }) => arrives)
  if (!arriving) return undefined
  return {
    missing: 'exposures',
    message: `The event "${arriving.name}" is arriving, but no application has evaluated this flag since its last change. Note that flagd providers do not report their evaluations.`,
  }
}

/** Returns why an event is missing, or undefined if it is not. */
function explainMissingEvent(event: ReceivedData['events'][number]): string | undefined {
  const { name, hasSubjects, lacksAmounts, arrives, similar, missingSince } = event
  if (missingSince !== undefined) {
    const since = new Date(missingSince * 1_000).toISOString()
    return `No user has had the event "${name}" since ${since}, but many should have. Does an application still report it?`
  }
  if (hasSubjects && lacksAmounts)
    return `The event "${name}" arrives without a value, so its total is 0. Report the amount as "value".`
  if (hasSubjects) return undefined
  if (arrives)
    return `The event "${name}" is arriving, but not for users who evaluated the flag. Events from before a restarted release or experiment do not count. If these are new, report them with the same context.`
  return `No application reported the event "${name}" yet.${similar ? ` Is it "${similar}", which arrives?` : ''}`
}

/** Returns the evaluations of each flag since its last change, because the comparison can be new. */
function* countEvaluations(
  compared: readonly ComparedFlag[],
  usage: Usage,
  now: Now,
): Generator<undefined, ReadonlyMap<string, Evaluated>> {
  const found = new Map<string, Evaluated>()
  const sinceMs = new Map(
    compared.map(({ flag, environment }) => {
      const isNew = flag.createdAt === flag.updatedAt
      return [toFlagId(flag.namespace, environment, flag.key), isNew ? 0 : (parseInstant(flag.updatedAt) ?? 0)]
    }),
  )
  const selectCell = ({ namespace, environment, flag, reason, variation }: Cell): TakeCount | undefined => {
    const name = toFlagId(namespace, environment, flag)
    const fromMs = sinceMs.get(name)
    if (fromMs === undefined || reason === missingReason || reason === 'DISABLED') return undefined
    const used = found.get(name) ?? { evaluations: 0, clients: new Set() }
    found.set(name, used)
    return (count, beganMs) => {
      if (reason === clientReason) used.clients.add(variation)
      else if (beganMs >= fromMs) used.evaluations += count
    }
  }
  const fromMs = now.wallMs - 86_400_000
  yield* usage.read(now, {
    fromMs,
    toMs: Number.POSITIVE_INFINITY,
    hoursFromMs: fromMs,
    minutesFromMs: fromMs,
    selectCell,
  })
  return found
}

function toFlagId(namespace: string, environment: string, key: string): string {
  return `${namespace}|${environment}|${key}`
}
