import type { FastifyRequest, onSendHookHandler } from 'fastify'
import type { Replication } from '../../catalog/writes/write-options.ts'
import { addWarning, warnAfterWrites } from '../add-warning.ts'
import { countUnreachable } from '../other-nodes.ts'
import type { NodeView } from '../ports.ts'
import type { App } from '../types.ts'

/** The requests that write. Each has its confirmations if they were fewer than `ack` asked for. */
const writes = new WeakMap<FastifyRequest, Replication['replicated'] | undefined>()

/** Marks a request as a write, also if it changes nothing at this node. Returns the listener for a timeout of `ack`. */
export function noteWrite(request: FastifyRequest): (replicated: Replication['replicated']) => void {
  writes.set(request, undefined)
  return (replicated) => writes.set(request, replicated)
}

/**
 * Warns after a write that known nodes may not have, because their programs still receive the former state. Covers all
 * routes that are registered later.
 */
export function warnOfReplication(app: App, node: Pick<NodeView, 'id' | 'isolated' | 'members'>): void {
  const warn: onSendHookHandler = (request, reply, payload, done) => {
    const isWritten = writes.has(request) && reply.statusCode < 300
    if (isWritten && (request.query as { readonly dryRun?: boolean }).dryRun !== true) {
      const unreachable = countUnreachable(node)
      if (unreachable > 0) reply.header('flags-unreachable', String(unreachable))
      addWarning(reply, node.isolated() ? isolatedWarning : unreachableWarning(unreachable))
      addWarning(reply, timeoutWarning(writes.get(request)))
    }
    done(null, payload)
  }
  warnAfterWrites(app, warn)
}

const isolatedWarning = 'this node has lost its peers, which receive its changes when it reaches them again'

function unreachableWarning(count: number): string | undefined {
  if (count === 0) return undefined
  return `this node has lost ${count} of its peers, and lost peers receive its changes when it reaches them again: see flags-mesh members`
}

function timeoutWarning(replicated: Replication['replicated'] | undefined): string | undefined {
  return (
    replicated && `the change is stored, but only ${replicated.nodes} of ${replicated.of} nodes confirmed it in time`
  )
}
