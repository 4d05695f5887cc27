import { secrets } from '../../node/crypto.ts'
import type { Feature, NodeServices } from '../../node/feature.ts'
import { deliverWebhooks } from './dispatcher.ts'
import type { NotificationSources } from './notifications.ts'
import { webhookRoutes } from './routes.ts'
import { createWebhooks } from './webhooks.ts'

/** Sends signed messages about changes to other services and to chats. */
export function webhooks(node: NodeServices, sources: NotificationSources): Feature {
  const { catalog, config, logger } = node
  const allowPrivate = config.hooksPrivate
  const hooks = createWebhooks({ catalog, secrets, allowPrivate })
  const ids = hooks.list().map(({ id }) => id)
  // The changes of a copy, such as a staging mesh, also reach the receivers of the original.
  if (config.renameMesh && ids.length > 0)
    logger.warn({ ids }, 'the copy sends messages to the webhooks of the original mesh')
  const sender = deliverWebhooks({ ...node, hooks, sources, allowPrivate, pageUrl: config.publicUrl })
  node.onEvent(sender.onEvent)
  return {
    routes: (app) => webhookRoutes(app, hooks, sender, catalog.ruleset),
    counters: { webhooks: sender.counters },
    start: sender.start,
    stop: sender.stop,
  }
}
