import { KeyUses } from '../counters/key-uses.ts'
import { isLive } from '../mesh/membership/member-table.ts'
import type { Membership } from '../replica/ports.ts'
import type { NodeServices } from './feature.ts'

/** Adds the services that derive from the counters and from the members of the mesh. */
export function createNodeServices(
  given: Omit<NodeServices, 'keyUses' | 'outOfReach' | 'rank'>,
  membership: Membership,
): NodeServices {
  const { counting } = given
  const keyUses = new KeyUses(counting.newRun())
  counting.add(keyUses)
  counting.listen(({ key, value }) => keyUses.take(key, value))
  return { ...given, keyUses, rank: () => computeRank(membership), outOfReach: () => countDeadNodes(membership) }
}

function countDeadNodes(membership: Membership): number {
  return membership.members().filter(({ state }) => state === 'dead').length
}

/** A suspect keeps its rank: it is probably just busy, and would still run the same jobs. */
export function computeRank(membership: Pick<Membership, 'self' | 'members'>): number {
  const { id } = membership.self
  return membership.members().filter((member) => isLive(member) && member.id < id).length
}
