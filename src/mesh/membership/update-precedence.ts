import type { SwimUpdate } from 'swim'

/** Named after the numbers that swim uses. */
const states = ['alive', 'suspect', 'faulty'] as const
export type UpdateState = (typeof states)[number]

/** The incarnation that an update needs to replace the known state, compared with the known one. */
type Needed = 'any' | 'same or greater' | 'greater' | 'none suffices'

/**
 * Decides which update of a member wins, by the known state (rows) and the state in the update (columns), as `swim`
 * does. Only a member increases its own incarnation, which refutes a suspicion or its death. With equal incarnations,
 * the worse state wins.
 */
const precedence: Readonly<Record<'unknown' | UpdateState, Readonly<Record<UpdateState, Needed>>>> = {
  unknown: { alive: 'any', suspect: 'any', faulty: 'none suffices' },
  alive: { alive: 'greater', suspect: 'same or greater', faulty: 'same or greater' },
  suspect: { alive: 'greater', suspect: 'greater', faulty: 'same or greater' },
  faulty: { alive: 'greater', suspect: 'greater', faulty: 'none suffices' },
}

/** Returns true if the update replaces the known state of a member. Undefined means an unknown member. */
export function replaces(
  { state, incarnation }: Pick<SwimUpdate, 'state' | 'incarnation'>,
  existing: Pick<SwimUpdate, 'state' | 'incarnation'> | undefined,
): boolean {
  const needed = precedence[existing ? states[existing.state] : 'unknown'][states[state]]
  if (existing === undefined || needed === 'none suffices') return needed === 'any'
  return needed === 'greater' ? incarnation > existing.incarnation : incarnation >= existing.incarnation
}
