import type { AddressInfo, Server } from 'node:net'
import { pino } from 'pino'
import type { EvaluationCounter } from '../../src/counters/evaluations/evaluation-counter.ts'
import type { AppDeps } from '../../src/http/shared-deps.ts'
import { createMemoryCatalog } from '../../test/support/in-memory/catalog.ts'
import { createMemoryFeatures } from '../../test/support/in-memory/features.ts'
import { loneNode } from '../../test/support/in-memory/node-view.ts'

/** The request that http-load.ts sends: evaluates one of a thousand flags with a rule and a rollout. */
export const evaluatePath = '/api/v1/flags/flag-500/evaluate?user_id=user-1&country=DE&plan=pro'
export const benchOptions = { actor: { id: 'bench', name: 'bench', from: '' } }
const flagsCount = 1_000

// A server ends with its driver. The listener also keeps it alive during imports, whose timers do not.
process.on('disconnect', () => process.exit())

/** Returns the parts of an app with a healthy node without peers and a full catalog. */
export async function fullAppDeps(): Promise<Omit<AppDeps, 'settings'> & { readonly evaluations: EvaluationCounter }> {
  const { catalog } = createMemoryCatalog()
  const flags = Array.from({ length: flagsCount }, (_, i) => ({
    key: `flag-${i}`,
    description: `Flag number ${i}`,
    enabled: true,
    rules: [{ if: { attribute: 'plan', op: 'in', values: ['free', 'team'] }, serve: { variation: 'off' } }],
    rolloutPercentage: 50,
  }))
  await catalog.importDocument({ flags }, 'merge', 'default', benchOptions)
  return {
    catalog,
    ...createMemoryFeatures(catalog),
    node: loneNode({ name: 'bench' }),
    logger: pino({ level: 'info' }),
    receiveBulk: () => false,
    bulkSenderOf: () => null,
    claim: async () => true,
    requestSync: () => undefined,
  }
}

export function originOf(server: Pick<Server, 'address'>): string {
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

/** Reports to the driver that the server is listening, and then its processor time on request. */
export function tellDriver(ready: object): void {
  process.on('message', () => process.send?.({ cpuUs: cpuUs() }))
  process.send?.(ready)
}

function cpuUs(): number {
  const { user, system } = process.cpuUsage()
  return user + system
}
