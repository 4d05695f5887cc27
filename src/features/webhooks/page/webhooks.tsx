import { useState } from 'preact/hooks'
import { callApi } from '../../../dashboard/api/client.ts'
import { Button } from '../../../dashboard/components/button.tsx'
import { SelectField, TextField } from '../../../dashboard/components/fields.tsx'
import { FormDialog } from '../../../dashboard/components/form-dialog.tsx'
import { formatClockTime } from '../../../dashboard/components/format.ts'
import { Table } from '../../../dashboard/components/item-table.tsx'
import { ListScreen } from '../../../dashboard/components/list-screen.tsx'
import { SecretDialog } from '../../../dashboard/components/secret-dialog.tsx'
import { Ago } from '../../../dashboard/components/time.tsx'
import { texts } from '../../../dashboard/texts.ts'
import { describeScope } from '../model/describe-scope.ts'
import type { ListedWebhook } from '../schemas.ts'
import { Deliveries, send } from './deliveries.tsx'
import { webhookTexts } from './texts.ts'

const t = webhookTexts

/** Creates a webhook, and shows the secret that signs its messages once. */
function NewWebhook({ onClose }: { readonly onClose: () => void }) {
  const [secret, setSecret] = useState<string>()
  async function create(text: (name: string) => string, form: FormData): Promise<void> {
    const readNames = (field: string) => text(field).match(/[^\s,]+/g) ?? undefined
    const body = {
      url: text('url'),
      events: form.getAll('events'),
      format: text('format') || undefined,
      environments: readNames('environments'),
      namespaces: readNames('namespaces'),
    }
    if (body.events.length === 0) throw new Error(t.noEvents)
    setSecret((await callApi<{ secret: string }>('/hooks', { method: 'POST', body, warnings: 'toast' })).body.secret)
  }
  if (secret !== undefined) return <SecretDialog heading={t.secretHeading} secret={secret} onClose={onClose} />
  return (
    <FormDialog heading={t.create} action={t.createNow} onSubmit={create} onClose={onClose}>
      <TextField label={t.url} name="url" type="url" required placeholder="https://ci.example/flags" />
      <SelectField label={t.format} name="format" options={t.formats} />
      <div class="fields">
        <TextField label={t.environments} name="environments" placeholder={t.all} />
        <TextField label={t.namespaces} name="namespaces" placeholder={t.all} />
      </div>
      <fieldset class="form">
        <legend>{t.receives}</legend>
        {Object.entries(t.events).map(([name, label], index) => (
          <label class="check">
            <input type="checkbox" name="events" value={name} defaultChecked={index === 0} />
            {label}
          </label>
        ))}
      </fieldset>
    </FormDialog>
  )
}

function State({ hook: { disabledAt, lastDelivery: last } }: { readonly hook: ListedWebhook }) {
  if (disabledAt) return <span class="badge warn">{t.disabled}</span>
  if (!last) return <span class="badge ok">{t.active}</span>
  return (
    <>
      <span class={last.delivered ? 'badge ok' : 'badge bad'}>{last.delivered ? t.active : t.failing}</span>{' '}
      <span class="quiet">
        {last.answer}, <Ago at={last.at} />
        {last.nextAt && `, ${t.next(formatClockTime(new Date(last.nextAt)))}`}
      </span>
    </>
  )
}

/** Lists, creates and deletes webhooks. */
export function WebhooksScreen() {
  return (
    <ListScreen<ListedWebhook>
      heading={webhookTexts.title}
      create={t.create}
      path="/hooks"
      name="hooks"
      empty={{ icon: 'webhooks', heading: t.emptyHeading, text: t.emptyText }}
      Table={WebhookTable}
      New={NewWebhook}
      removal={({ url }) => ({
        heading: t.deleteHeading,
        text: t.deleteText(url),
        action: t.delete,
        done: t.deleted,
        hasNoReason: true,
      })}
    />
  )
}

interface WebhookTableProps {
  readonly items: readonly ListedWebhook[]
  readonly onRemove: (webhook: ListedWebhook) => void
}

function WebhookTable({ items, onRemove }: WebhookTableProps) {
  const [opened, setOpened] = useState<ListedWebhook>()
  return (
    <div class="card tablecard">
      {opened && <Deliveries hook={opened} onClose={() => setOpened(undefined)} />}
      <Table
        look="webhooks"
        items={items}
        columns={{
          [t.url]: ({ url }) => url,
          [t.receives]: ({ events, ...scope }) =>
            events.map((event) => t.events[event]).join(', ') + describeScope(scope),
          [t.state]: (webhook) => <State hook={webhook} />,
          [texts.apiKeys.made]: ({ createdAt, createdBy }) => <Ago at={createdAt} by={createdBy} />,
        }}
        actions={(webhook) => (
          <>
            <Button aria-label={t.deliveriesOf(webhook.url)} onClick={() => setOpened(webhook)}>
              {t.deliveries}
            </Button>{' '}
            <Button
              aria-label={`${t.test} ${webhook.url}`}
              onClick={() => void send(`/hooks/${encodeURIComponent(webhook.id)}/test`)}
            >
              {t.test}
            </Button>{' '}
            <Button look="danger" aria-label={`${t.delete} ${webhook.url}`} onClick={() => onRemove(webhook)}>
              {t.delete}
            </Button>
          </>
        )}
      />
    </div>
  )
}
