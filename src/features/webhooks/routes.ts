import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { reasonCharactersMax } from '../../base/limits.ts'
import { keySchema } from '../../evaluation/model/schema.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { administeringAll } from '../../http/access/access.ts'
import { addWarning } from '../../http/add-warning.ts'
import { noteFeature } from '../../http/earlier-members.ts'
import { missing } from '../../http/openapi/operation.ts'
import { ackFields } from '../../http/schemas.ts'
import type { App } from '../../http/types.ts'
import type { deliverWebhooks } from './dispatcher.ts'
import { deliveriesResponse, madeWebhook, sendResponse, webhooksResponse } from './schemas.ts'
import { detectLegacyFormat, webhookFormats } from './webhook-format.ts'
import { overlaps } from './webhook-scope.ts'
import type { Webhooks } from './webhooks.ts'
import { type Webhook, webhookEvents, webhookNotFound } from './webhooks.ts'

const names = z.array(keySchema).min(1).max(100).optional()
const newWebhookBody = z.strictObject({
  url: z
    .url({ protocol: /^https?$/ })
    .max(reasonCharactersMax)
    .describe('The http or https URL of the receiver'),
  events: z.array(z.enum(webhookEvents)).min(1).max(webhookEvents.length),
  format: z
    .enum(webhookFormats)
    .optional()
    .describe('Default: slack or teams for the hosts of these chats, otherwise event'),
  namespaces: names.describe('Send only the events of these namespaces. Default: all'),
  environments: names.describe('Send only the events that reach these environments. Default: all'),
  secret: z
    .string()
    .regex(/^whsec_[A-Za-z0-9+/]{32,86}={0,2}$/, 'must be whsec_ and 24 to 64 bytes in base64')
    .optional()
    .describe('Signs the messages. The node generates it if it is absent'),
})
const webhooksQuery = z.strictObject(ackFields)

type Sender = Pick<ReturnType<typeof deliverWebhooks>, 'testHook' | 'lastDelivery' | 'listDeliveries' | 'sendAgain'>

/** Adds `/hooks`, which manages the webhooks that receive signed messages about changes. */
export function webhookRoutes(app: App, webhooks: Webhooks, sender: Sender, ruleset: Ruleset): void {
  const { testHook, lastDelivery } = sender
  deliveryRoutes(app, webhooks, sender)

  app.route({
    method: 'GET',
    url: '/hooks',
    config: {
      access: administeringAll,
      operation: { tag: 'Webhooks', summary: 'List webhooks', responses: { 200: webhooksResponse } },
    },
    handler: () => ({
      hooks: webhooks.list().map((webhook) => ({ ...webhook, lastDelivery: lastDelivery(webhook.id) })),
    }),
  })

  app.route({
    method: 'POST',
    url: '/hooks',
    config: {
      access: administeringAll,
      operation: {
        tag: 'Webhooks',
        summary: 'Create a webhook',
        example: { url: 'https://ci.example/flags', events: ['flag.changed'] },
        responses: { 201: madeWebhook },
      },
    },
    schema: { querystring: webhooksQuery, body: newWebhookBody },
    async handler(request, reply) {
      const { hook, secret } = await reply.runWrite((options) => webhooks.create(request.body, options))
      if (hook.format !== 'event') noteFeature(request, 'chatMessages')
      if (hook.format !== detectLegacyFormat(hook.url)) noteFeature(request, 'webhookFormats')
      if (hook.namespaces ?? hook.environments) noteFeature(request, 'webhookScopes')
      addWarning(reply, ...warnOfUnknownNames(hook, ruleset), ...duplicateWarnings(hook, webhooks.list()))
      return reply
        .code(201)
        .header('cache-control', 'no-store')
        .send({ ...hook, secret })
    },
  })

  app.route({
    method: 'POST',
    url: '/hooks/:id/test',
    config: {
      access: administeringAll,
      operation: {
        tag: 'Webhooks',
        summary: 'Send a test message to a webhook',
        errorResponses: missing,
        responses: { 200: sendResponse },
      },
    },
    schema: { params: z.object({ id: z.string() }) },
    async handler({ params: { id } }) {
      const webhook = webhooks.find(id)
      if (!webhook) throw webhookNotFound(id)
      return testHook(webhook)
    },
  })

  app.route({
    method: 'DELETE',
    url: '/hooks/:id',
    config: {
      access: administeringAll,
      operation: { tag: 'Webhooks', summary: 'Delete a webhook', errorResponses: missing, responses: { 204: null } },
    },
    schema: { params: z.object({ id: z.string() }), querystring: webhooksQuery },
    async handler(request, reply) {
      await reply.runWrite((options) => webhooks.remove(request.params.id, options))
      return reply.code(204).send()
    },
  })
}

/** A misspelled name would silence the webhook, but the name can also belong to something that is created later. */
function warnOfUnknownNames({ namespaces, environments = [] }: Webhook, ruleset: Ruleset): readonly string[] {
  const known = ['default', ...ruleset.namespaces()]
  const exists = (name: string) => (namespaces ?? known).some((one) => ruleset.environment(one, name) === name)
  return [
    ...(namespaces ?? []).filter((name) => !known.includes(name)).map((name) => `namespace ${name}`),
    ...environments.filter((name) => !exists(name)).map((name) => `environment ${name}`),
  ].map((unknown) => `there is no ${unknown} yet: check the spelling`)
}

/** Returns a warning for each other active webhook with the same URL and a common event. The URL can be a secret. */
function duplicateWarnings(added: Webhook, all: readonly Webhook[]): readonly string[] {
  const { href } = new URL(added.url)
  return all
    .filter((other) => overlaps(other, added))
    .flatMap(({ id, url, events, disabledAt }) => {
      const common = events.filter((event) => added.events.includes(event))
      if (id === added.id || disabledAt !== undefined || common.length === 0 || new URL(url).href !== href) return []
      return `the webhook ${id} already sends ${common.join(', ')} to this URL, which now gets these messages from both: remove one of them`
    })
}

/** Adds the list of the last messages of a webhook, each of which can be sent again. */
function deliveryRoutes(app: App, webhooks: Webhooks, { listDeliveries, sendAgain }: Sender): void {
  app.route({
    method: 'GET',
    url: '/hooks/:id/deliveries',
    config: {
      access: administeringAll,
      operation: {
        tag: 'Webhooks',
        summary: "List a webhook's last 20 messages",
        errorResponses: missing,
        responses: { 200: deliveriesResponse },
      },
    },
    schema: { params: z.object({ id: z.string() }) },
    handler({ params: { id } }) {
      if (!webhooks.find(id)) throw webhookNotFound(id)
      return { deliveries: listDeliveries(id) }
    },
  })

  app.route({
    method: 'POST',
    url: '/hooks/:id/deliveries/:message/again',
    config: {
      access: administeringAll,
      operation: {
        tag: 'Webhooks',
        summary: 'Resend a message',
        errorResponses: { 404: 'The webhook does not exist, or the audit log does not have the change' },
        responses: { 200: sendResponse },
      },
    },
    schema: { params: z.object({ id: z.string(), message: z.string() }) },
    async handler({ params: { id, message } }) {
      const webhook = webhooks.find(id)
      if (!webhook) throw webhookNotFound(id)
      const result = await sendAgain(webhook, message)
      if (result) return result
      throw new FlagsError('NOT_FOUND', `The audit log does not have the change of the message ${message}.`)
    },
  })
}
