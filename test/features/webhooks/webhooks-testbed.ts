import { pino } from 'pino'
import { onTestFinished, vi } from 'vitest'
import type { RegisterChange } from '../../../src/base/register.ts'
import { noStamp } from '../../../src/crdt/stamp.ts'
import { deliverWebhooks } from '../../../src/features/webhooks/dispatcher.ts'
import type { Counting } from '../../../src/node/counting.ts'
import { createMemoryCatalog } from '../../support/in-memory/catalog.ts'
import { approvalsOf } from '../approvals/approvals-of.ts'
import { webhooksOf } from './memory-webhooks.ts'

type Listener = Parameters<Counting['listen']>[0]

/**
 * Connects the webhooks of nodes, in the order of their ranks, with one catalog. Every node receives the counters of
 * the others immediately. Simulates the date and the intervals.
 */
export function connectWebhooks(count: number) {
  vi.useFakeTimers({ toFake: ['Date', 'setInterval', 'clearInterval'] })
  onTestFinished(() => void vi.useRealTimers())
  const { catalog, replica } = createMemoryCatalog()
  const now = () => ({ wallMs: Date.now(), monotonicMs: Date.now() })
  const listeners: Listener[] = []
  const counters = {
    get: () => undefined,
    records: () => [],
    publish: (_: unknown, changes: readonly RegisterChange[]) => {
      for (const change of changes) for (const listen of listeners) listen({ ...change, stamp: noStamp, seen: noStamp })
    },
  }
  let runs = 0
  const counting = {
    listen: (listener: Listener) => listeners.push(listener),
    add: () => undefined,
    newRun: () => `run${runs++}`,
  } as unknown as Counting
  const nodes = Array.from({ length: count }, (_, index) => {
    const node = deliverWebhooks({
      rules: { get: () => undefined, peers: () => [], root: () => '' },
      catalog,
      hooks: webhooksOf(catalog),
      counting,
      counters,
      sources: {
        expiredProposals: approvalsOf(catalog).proposals.expired,
        proposedChanges: approvalsOf(catalog).proposals.pendingChanges,
      },
      nodeId: `000000000000000${index}`,
      rank: () => index,
      allowPrivate: true,
      pageUrl: null,
      now,
      logger: pino({ level: 'silent' }),
    })
    node.start()
    onTestFinished(() => node.stop())
    return node
  })
  return { catalog, replica, nodes }
}
