import type { FastifyRequest, onSendHookHandler } from 'fastify'
import { abbreviateList } from '../../base/text/list-text.ts'
import type { AckRequest, Replication } from '../../catalog/writes/write-options.ts'
import { addWarning, warnAfterWrites } from '../add-warning.ts'
import { countUnreachable, listLiveNodes } from '../other-nodes.ts'
import type { MeshMember, NodeView } from '../ports.ts'
import type { App } from '../types.ts'

/** Nodes that a warning names. */
const namedMax = 5

/** What a write has waited for in vain. */
interface Timeouts {
  replicated?: Replication['replicated']
  lacking?: readonly string[]
  /** Undefined for a write that takes no turn. */
  ranInOrder?: boolean
}

/** The requests that write. */
const writes = new WeakMap<FastifyRequest, Timeouts>()

/** Marks a request as a write, even if it changes nothing on this node. Returns the listeners for its timeouts. */
export function noteWrite(request: FastifyRequest): Pick<AckRequest, 'onTimeout' | 'onLacking' | 'onTurnEnded'> {
  const timeouts = writes.getOrInsertComputed(request, () => ({}))
  return {
    onTimeout: (replicated) => Object.assign(timeouts, { replicated }),
    onLacking: (lacking) => Object.assign(timeouts, { lacking }),
    onTurnEnded: (ranInOrder) => Object.assign(timeouts, { ranInOrder }),
  }
}

export function hasMissedPeers(request: FastifyRequest): boolean {
  return writes.get(request)?.lacking !== undefined
}

/**
 * Warns if a write may not have reached all known nodes, whose applications would still get the old state. Covers all
 * routes that are registered later.
 */
export function warnOfReplication(app: App, node: Pick<NodeView, 'fencedPeers' | 'id' | 'isolated' | 'members'>): void {
  const warn: onSendHookHandler = (request, reply, payload, done) => {
    const isWritten = writes.has(request) && reply.statusCode < 300
    if (isWritten && (request.query as { readonly dryRun?: boolean }).dryRun !== true) {
      const unreachable = countUnreachable(node)
      if (unreachable > 0) reply.header('flags-unreachable', String(unreachable))
      addWarning(reply, node.isolated() ? isolatedWarning : unreachableWarning(unreachable))
      addWarning(reply, fencedWarning(node.fencedPeers()))
      const { replicated, lacking, ranInOrder } = writes.get(request) ?? {}
      addWarning(reply, timeoutWarning(replicated), lacking && lackingWarning(lacking, node.members()))
      // Lost peers keep writing, and so does a majority that cannot get this write.
      const isContested = unreachable > 0 || (lacking && 2 * lacking.length > listLiveNodes(node).length)
      if (ranInOrder === false || (ranInOrder && isContested)) addWarning(reply, outOfOrderWarning)
    }
    done(null, payload)
  }
  warnAfterWrites(app, warn)
}

const outOfOrderWarning =
  'this write could not be ordered with those at other nodes and may be overwritten: check that the change is still in effect'
const isolatedWarning = 'this node has lost its peers, which will receive its changes once it reconnects'

function unreachableWarning(count: number): string | undefined {
  if (count === 0) return undefined
  return `this node has lost ${count} of its peers, which will receive its changes once they reconnect: see flags-mesh members`
}

function fencedWarning(addresses: readonly string[]): string | undefined {
  if (addresses.length === 0) return undefined
  return `the change was not sent to ${abbreviateList(addresses, namedMax)}, because this node's data comes from a backup: see flags-mesh members`
}

function timeoutWarning(replicated: Replication['replicated'] | undefined): string | undefined {
  return (
    replicated && `the change is stored, but only ${replicated.nodes} of ${replicated.of} nodes confirmed it in time`
  )
}

function lackingWarning(addresses: readonly string[], members: readonly MeshMember[]): string {
  const names = addresses.map((address) => {
    const name = members.find((member) => member.address === address)?.name
    return name ? `${name} (${address})` : address
  })
  return `${abbreviateList(names, namedMax)} did not confirm the change in time, and may still be serving the old value`
}
