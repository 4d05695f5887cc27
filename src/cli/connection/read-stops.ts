import { stopText } from '../../evaluation/model/stop.ts'
import type { ListedStop } from '../../schemas/stops.ts'
import { readOptional } from './read-optional.ts'
import type { Session } from './session.ts'

/** Returns the emergencies in the namespace and environment of the session, newest first. */
export async function readHeldStops(
  { api, namespace, environment }: Session,
  key?: string,
): Promise<readonly ListedStop[]> {
  const query = { namespace, environment, key, held: 'true' }
  return (await readOptional<{ readonly stops: ListedStop[] }>(api, '/stops', query))?.stops ?? []
}

/** Returns one line for each stop. */
export function stopLines(stops: readonly ListedStop[]): string {
  return stops.map((stop) => `${stop.key} is stopped: ${stopText(stop)}.\n`).join('')
}

/** Names the emergencies of a flag on standard error, so that programs can still read the output. */
export async function tellStops(session: Session, key: string): Promise<void> {
  const stops = await readHeldStops(session, key)
  if (stops.length > 0) session.terminal.err(stopLines(stops))
}
