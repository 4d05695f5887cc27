import { printable } from '../../base/text/printable.ts'
import { describeStop } from '../../evaluation/model/stop.ts'
import type { ListedStop } from '../../schemas/stops.ts'
import { formatUtcTime } from '../output/format-ago.ts'
import { readAvailable, readOptional } from './read-optional.ts'
import { formatScopeOptions, type Session } from './session.ts'

type Stops = { readonly stops: readonly ListedStop[] }

/** Returns the emergencies in the namespace and environment of the session, newest first. Warns if the node fails. */
export async function readHeldStops(session: Session, key?: string): Promise<readonly ListedStop[]> {
  return (
    (await readOptional<Stops>(session, 'which flags are stopped', '/stops', buildQuery(session, key)))?.stops ?? []
  )
}

/** Like `readHeldStops`, for commands that must not miss a stop. Throws CommandError if the node fails. */
export async function requireHeldStops(session: Session, key?: string): Promise<readonly ListedStop[]> {
  return (await readAvailable<Stops>(session.api, '/stops', buildQuery(session, key)))?.stops ?? []
}

function buildQuery({ namespace, environment }: Session, key: string | undefined) {
  return { namespace, environment, key, held: 'true' }
}

/** Returns `pay is stopped: ann turned it off in qa at 2027-01-31 10:00 UTC (slow queries).` */
export function formatStop(stop: ListedStop): string {
  return `${printable(stop.key)} is stopped: ${describeStop(stop, formatUtcTime(stop.at))}.`
}

/** Returns the advice for a stopped release. */
export function resumeAdvice(key: string, scope: Pick<Session, 'namespace' | 'environment'>): string {
  return printable(`After the fix: flags-mesh release ${key} --resume${formatScopeOptions(scope)}`)
}

/** Prints stops to standard error, so that scripts can still parse the output. Guards only stop releases. */
export function reportStops({ terminal, namespace }: Session, stops: readonly ListedStop[]): void {
  for (const stop of stops) {
    const advice =
      stop.by === 'guard' ? `${resumeAdvice(stop.key, { namespace, environment: stop.environment })}\n` : ''
    terminal.err(`${formatStop(stop)}\n${advice}`)
  }
}
