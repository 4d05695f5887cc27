import { type Command, Option } from 'commander'
import { CommandError } from '../../cli/command-error.ts'
import { buildApiPath } from '../../cli/connection/api-client.ts'
import { addConnectionOptions, type Session, type Start } from '../../cli/connection/session.ts'
import { formatList } from '../../cli/output/table.ts'
import { describeScope } from './model/describe-scope.ts'
import type { CreatedWebhook, DeliveriesResponse, ListedWebhook, SendResponse } from './schemas.ts'
import { webhookFormats } from './webhook-format.ts'
import { webhookEvents, withoutSecrets } from './webhooks.ts'

interface AddOptions {
  readonly event: readonly string[]
  readonly format?: string
  readonly namespaces?: readonly string[]
  readonly environments?: readonly string[]
}

/** `webhooks list`, `add`, `remove`, `test`, `deliveries` and `resend`. */
export function addWebhookCommands(program: Command, start: Start): void {
  const webhooks = program.command('webhooks').description('send events to other systems (requires the admin role)')
  const byId = (name: string, description: string) =>
    addConnectionOptions(
      webhooks.command(name).description(description).argument('<id>', 'ID from flags-mesh webhooks list'),
    )

  addConnectionOptions(
    webhooks
      .command('list', { isDefault: true })
      .description('list the webhooks, without the secret parts of their URLs'),
  ).action(
    start(async ({ api, print }) => {
      const { hooks } = (await api.request({ method: 'GET', path: '/hooks' })) as {
        readonly hooks: readonly ListedWebhook[]
      }
      const shown = hooks.map((webhook) => ({ ...webhook, url: withoutSecrets(webhook.url) }))
      await print({ hooks: shown }, () => formatWebhooks(shown))
    }),
  )

  const add = webhooks
    .command('add')
    .description('send changes to a URL, and print its signing secret, which is shown only once')
    .argument('<url>', 'http or https URL of the receiver')
    .addOption(
      new Option('--event <names...>', 'events to send')
        .choices(webhookEvents)
        .default(['flag.changed'], 'flag.changed'),
    )
    .addOption(
      new Option('--format <name>', 'message format (default: based on the host name)').choices(webhookFormats),
    )
    .option('-e, --environments <names...>', 'send only what reaches these environments (default: all)')
    .option('-n, --namespaces <names...>', 'send only the events of these namespaces (default: all)')
  addConnectionOptions(add).action(
    start(async ({ api, print, terminal }, url: string, { event, format, namespaces, environments }: AddOptions) => {
      const response = await api.request({
        method: 'POST',
        path: '/hooks',
        body: JSON.stringify({ url, events: event, format, namespaces, environments }),
      })
      const { id, secret } = response as CreatedWebhook
      // The secret goes to `out` alone, so that `> secret.txt` keeps it.
      await print(response, () => {
        terminal.err(
          `Webhook ${id} receives ${event.join(', ')}${describeScope({ namespaces, environments })}. Save its secret now, because it will not be shown again:\n`,
        )
        return `${secret}\n`
      })
    }),
  )

  byId('remove', 'delete a webhook').action(
    start(async ({ api, print }, id: string) => {
      await api.request({ method: 'DELETE', path: buildApiPath('hooks', id) })
      await print({ removed: id }, () => `Removed ${id}.\n`)
    }),
  )

  byId('test', 'send a test message and show the response').action(
    start((session, id: string) => sendTo(session, buildApiPath('hooks', id, 'test'))),
  )

  byId('deliveries', 'list the last 20 deliveries and their responses').action(
    start(async ({ api, print }, id: string) => {
      const path = buildApiPath('hooks', id, 'deliveries')
      const response = (await api.request({ method: 'GET', path })) as DeliveriesResponse
      const rows = response.deliveries.map(({ id, at, type, key = '', answer, nextAt = '' }) => [
        ...[id, at, type, key, answer, nextAt],
      ])
      await print(response, () =>
        formatList(
          [['ID', 'AT', 'TYPE', 'KEY', 'RESPONSE', 'NEXT ATTEMPT'], ...rows],
          'The webhook has no messages yet.',
        ),
      )
    }),
  )

  byId('resend', 'resend a message and show the response')
    .argument('<message>', 'ID from flags-mesh webhooks deliveries')
    .action(
      start((session, id: string, message: string) =>
        sendTo(session, buildApiPath('hooks', id, 'deliveries', message, 'again')),
      ),
    )
}

/** Sends a message to a receiver, and prints its response. Throws CommandError without success. */
async function sendTo({ api, print }: Session, path: string): Promise<void> {
  const result = (await api.request({ method: 'POST', path })) as SendResponse
  const { delivered, status, reason } = result
  const response = `The receiver ${status === undefined ? `did not respond: ${reason}` : `responded with ${status}`}.`
  await print(result, () => (delivered ? `${response}\n` : ''))
  if (!delivered) throw new CommandError(response)
}

function describeLastDelivery(last: ListedWebhook['lastDelivery']): string {
  return last?.delivered === false ? `failing: ${last.answer}` : 'active'
}

function formatWebhooks(webhooks: readonly ListedWebhook[]): string {
  return formatList(
    [
      ['ID', 'URL', 'EVENTS', 'STATE', 'CREATED', 'BY'],
      ...webhooks.map(({ id, url, events, disabledAt, lastDelivery, createdAt, createdBy, ...scope }) => [
        id,
        url,
        events.join() + describeScope(scope),
        disabledAt === undefined ? describeLastDelivery(lastDelivery) : 'disabled by the receiver',
        createdAt,
        createdBy,
      ]),
    ],
    'There are no webhooks. Add one: flags-mesh webhooks add URL',
  )
}
