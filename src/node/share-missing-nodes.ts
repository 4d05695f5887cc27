import { listMissingNodes } from '../http/other-nodes.ts'
import type { Mesh } from '../mesh/mesh.ts'
import type { Address, Collection } from '../replica/ports.ts'

/** Each node tells one peer at a time, so that a partition in a large cluster causes no burst of datagrams. */
const reportEveryMs = 500
/** Earlier releases never answer, so retries are slow. */
const retryMs = 15_000

/** Tells each peer once who is missing, and again when that changes. Returns a function that stops it. */
export function shareMissingNodes(
  { membership, missing, questions }: Pick<Mesh, 'membership' | 'missing' | 'questions'>,
  rules: Pick<Collection, 'peers'>,
): () => void {
  /** The list that each peer has received. */
  const reported = new Map<Address, string>()
  membership.onMember(({ address }) => reported.delete(address))

  async function reportToNextPeer(): Promise<void> {
    const members = listMissingNodes({ id: membership.self.id, members: () => membership.members() })
    if (members.length === 0) return reported.clear()
    const list = members.map(({ address }) => address).join()
    // Newcomers go first. A peer without a root may belong to a restored cluster, which has its own members.
    const peer = rules.peers().findLast(({ address, root }) => root !== '' && reported.get(address) !== list)
    if (!peer) return
    reported.set(peer.address, list)
    if (await missing.report(members, (question) => questions.ask(peer.address, question))) return
    setTimeout(() => reported.delete(peer.address), retryMs).unref()
  }

  const timer = setInterval(() => void reportToNextPeer(), reportEveryMs).unref()
  return () => clearInterval(timer)
}
