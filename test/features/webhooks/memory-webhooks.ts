import type { Catalog } from '../../../src/catalog/ports.ts'
import { webhookRoutes } from '../../../src/features/webhooks/routes.ts'
import { createWebhooks, type Webhooks } from '../../../src/features/webhooks/webhooks.ts'
import { secrets } from '../../../src/node/crypto.ts'
import type { Feature } from '../../../src/node/feature.ts'

type Sender = Parameters<typeof webhookRoutes>[2]

const known = new WeakMap<object, Webhooks>()

/** Returns the webhooks of a catalog. */
export function webhooksOf(catalog: Catalog): Webhooks {
  if (!known.has(catalog)) known.set(catalog, createWebhooks({ catalog, secrets, allowPrivate: true }))
  return known.get(catalog) as Webhooks
}

/** Returns the feature without deliveries. */
export function memoryWebhooks(catalog: Catalog, sender: Partial<Sender> = {}): Feature {
  const idle: Sender = {
    testHook: async () => ({ delivered: true, status: 200 }),
    lastDelivery: () => undefined,
    listDeliveries: () => [],
    sendAgain: async () => undefined,
  }
  return { routes: (app) => webhookRoutes(app, webhooksOf(catalog), { ...idle, ...sender }, catalog.ruleset) }
}

/** Returns the options of a testbed whose only feature are webhooks with this sender. */
export function withSender(sender: Partial<Sender>): { readonly features: readonly Feature[] } {
  return { features: [{ routes: (app, services) => memoryWebhooks(services.catalog, sender).routes?.(app, services) }] }
}
