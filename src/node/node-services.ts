import { isObject } from '../base/is-object.ts'
import { KeyUses } from '../counters/key-uses.ts'
import { countUnreachable } from '../http/other-nodes.ts'
import { isLive } from '../mesh/membership/member-table.ts'
import type { Mesh } from '../mesh/mesh.ts'
import type { Membership } from '../replica/ports.ts'
import type { NodeServices } from './feature.ts'

/** Adds the services that derive from the counters and from the members of the mesh. */
export function createNodeServices(
  given: Omit<NodeServices, 'keyUses' | 'outOfReach' | 'peersMissNodes' | 'rank'>,
  { membership, questions }: Pick<Mesh, 'membership' | 'questions'>,
): NodeServices {
  const { counting, rules } = given
  const keyUses = new KeyUses(counting.newRun())
  counting.add(keyUses)
  counting.listen(({ key, value }) => keyUses.take(key, value))
  return {
    ...given,
    keyUses,
    rank: () => computeRank(membership),
    outOfReach: () => countMissingNodes(membership),
    async peersMissNodes() {
      const answers = await Promise.all(
        rules.peers().map(({ address }) => questions.ask(address, { missesNodes: true })),
      )
      return answers.includes(true)
    },
  }
}

/** Answers `peersMissNodes`. Returns undefined for other questions. */
export function answerMissingNodes(question: unknown, membership: Membership): boolean | undefined {
  return isObject(question) && question.missesNodes ? countMissingNodes(membership) > 0 : undefined
}

function countMissingNodes(membership: Membership): number {
  return countUnreachable({ id: membership.self.id, members: () => membership.members() })
}

/** A suspect keeps its rank: it is probably just busy, and would still run the same jobs. */
export function computeRank(membership: Pick<Membership, 'self' | 'members'>): number {
  const { id } = membership.self
  return membership.members().filter((member) => isLive(member) && member.id < id).length
}
