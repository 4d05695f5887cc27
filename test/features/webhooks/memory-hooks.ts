import type { Catalog } from '../../../src/catalog/ports.ts'
import { hookRoutes } from '../../../src/features/webhooks/routes.ts'
import { createHooks, type Hooks } from '../../../src/features/webhooks/webhooks.ts'
import { secrets } from '../../../src/node/crypto.ts'
import type { Feature } from '../../../src/node/feature.ts'

type Sender = Parameters<typeof hookRoutes>[2]

const known = new WeakMap<object, Hooks>()

/** Returns the webhooks of a catalog. */
export function hooksOf(catalog: Catalog): Hooks {
  if (!known.has(catalog)) known.set(catalog, createHooks({ catalog, secrets, allowPrivate: true }))
  return known.get(catalog) as Hooks
}

/** Returns the feature without deliveries. */
export function memoryHooks(catalog: Catalog, sender: Partial<Sender> = {}): Feature {
  const idle: Sender = {
    testHook: async () => ({ delivered: true, status: 200 }),
    lastDelivery: () => undefined,
    deliveriesOf: () => [],
    sendAgain: async () => undefined,
  }
  return { routes: (app) => hookRoutes(app, hooksOf(catalog), { ...idle, ...sender }) }
}

/** Returns the options of a testbed whose only feature are webhooks with this sender. */
export function withSender(sender: Partial<Sender>): { readonly features: readonly Feature[] } {
  return { features: [{ routes: (app, services) => memoryHooks(services.catalog, sender).routes?.(app, services) }] }
}
