import { unrestricted } from '../../src/catalog/audit-log/permissions.ts'
import { Arrivals } from '../../src/catalog/writes/arrivals.ts'
import type { Actor, WriteOptions, WriteRequest } from '../../src/catalog/writes/write-options.ts'
import { WriteSlot } from '../../src/catalog/writes/write-slot.ts'

/** Returns an ordinary request for `catalog.write`. */
export function changeBy(actor: Actor): WriteRequest {
  return { kind: 'change', actor, permissions: unrestricted }
}

/** Returns options that bypass the queue, for tests that write one thing at a time and do not wait for peers. */
export function writeAs(actor: Actor): WriteOptions {
  const arrival = { number: 0, isLaterStop: () => false }
  const slot = new WriteSlot({ arrivals: new Arrivals(), arrival, claim() {}, fence: undefined, replications: [] })
  return { ...changeBy(actor), slot }
}
