import { callApi } from '../../../dashboard/api/client.ts'
import { Button } from '../../../dashboard/components/button.tsx'
import { Dialog } from '../../../dashboard/components/dialog.tsx'
import { Table } from '../../../dashboard/components/item-table.tsx'
import { ErrorMessage, Skeleton } from '../../../dashboard/components/states.tsx'
import { Ago } from '../../../dashboard/components/time.tsx'
import { showProblem, showToast } from '../../../dashboard/state/toast.ts'
import { useResponse } from '../../../dashboard/state/use-response.ts'
import { texts } from '../../../dashboard/texts.ts'
import type { DeliveriesResponse, SendResponse } from '../schemas.ts'
import { webhookTexts } from './texts.ts'

const t = webhookTexts

/** Sends a message to the receiver, and shows its response. */
export async function send(path: string): Promise<void> {
  try {
    const { body } = await callApi<SendResponse>(path, { method: 'POST', warnings: 'toast' })
    showToast({ text: t.tested(body), isBad: !body.delivered })
  } catch (error) {
    showProblem(error)
  }
}

interface DeliveriesProps {
  readonly hook: { readonly id: string; readonly url: string }
  readonly onClose: () => void
}

/** Lists the last messages of a webhook, and sends one again. */
export function Deliveries({ hook: { id, url }, onClose }: DeliveriesProps) {
  const path = `/hooks/${encodeURIComponent(id)}/deliveries`
  const { body, problem, again } = useResponse<DeliveriesResponse>(path)
  const resend = (message: string) => send(`${path}/${encodeURIComponent(message)}/again`).then(again)
  return (
    <Dialog heading={t.deliveriesOf(url)} isWide onClose={onClose}>
      {problem && <ErrorMessage problem={problem} />}
      {!body && !problem && <Skeleton />}
      {body?.deliveries.length === 0 && <p>{t.noDeliveries}</p>}
      {body && body.deliveries.length > 0 && (
        <Table
          items={body.deliveries}
          columns={{
            [t.message]: ({ type, key }) => (
              <>
                {type} <bdi class="quiet">{key}</bdi>
              </>
            ),
            [t.response]: ({ delivered, answer, at }) => (
              <>
                <span class={delivered ? 'badge ok' : 'badge bad'}>{answer}</span>{' '}
                <span class="quiet">
                  <Ago at={at} />
                </span>
              </>
            ),
          }}
          actions={({ id }) => <Button onClick={() => void resend(id)}>{t.again}</Button>}
        />
      )}
      <div class="actions">
        <Button onClick={onClose}>{texts.close}</Button>
      </div>
    </Dialog>
  )
}
