import { useEffect, useState } from 'preact/hooks'
import { isolateBidi } from '../../../authoring/description/words.ts'
import { isInEffect } from '../../../base/is-in-effect.ts'
import { clientName } from '../../../base/text/client-name.ts'
import type { ApiResponse } from '../../../schemas/responses.ts'
import { buildApiPath, get, getRetryDelayMs } from '../../api/client.ts'
import { formatDuration, formatExactTime } from '../../components/format.ts'
import { lastWrite } from '../../state/writes.ts'
import { texts } from '../../texts.ts'

const t = texts.inEffect
type Receipt = ApiResponse<'reach'>
const askEveryMs = 1_000
/** Milliseconds after which the page asks rarely. Most SDKs have polled by then. */
const askOftenMs = 60_000
const askRarelyMs = 10_000

/** Shows on how many nodes and in how many clients the last change of this tab is in effect, and who is missing. */
export function InEffect({ flagKey }: { readonly flagKey: string }) {
  const { key, namespace, version, switched } = lastWrite.value ?? {}
  const environment = switched?.environment
  const [receipt, setReceipt] = useState<Receipt>()
  useEffect(() => {
    setReceipt(undefined)
    if (key !== flagKey) return
    const oftenUntilMs = performance.now() + askOftenMs
    let timer: ReturnType<typeof setTimeout> | undefined
    let isWanted = true
    async function ask(): Promise<void> {
      let waitMs = performance.now() < oftenUntilMs ? askEveryMs : askRarelyMs
      try {
        const found = await get<Receipt>(`${buildApiPath('flags', flagKey)}/reach`, { namespace, version, environment })
        if (!isWanted) return
        setReceipt(found)
        if (isInEffect(found)) return
      } catch (error) {
        // Older nodes have no receipts, or refuse them to restricted keys.
        const retryMs = getRetryDelayMs(error)
        if (retryMs === undefined || !isWanted) return
        waitMs = Math.max(waitMs, retryMs)
      }
      timer = setTimeout(ask, waitMs)
    }
    void ask()
    return () => {
      isWanted = false
      clearTimeout(timer)
    }
  }, [key, namespace, version, environment, flagKey])
  if (!receipt) return null
  const { nodes, clients, lost, waitingFor } = receipt
  const reverted = switched && revertedText(receipt, switched.enabled)
  if (reverted)
    return (
      <p class="strip stopped" role="alert">
        {reverted}
      </p>
    )
  const stillOn = switched?.enabled === false ? (receipt.switch?.clientsOn ?? 0) : 0
  const counts = t.text([nodes.reached, nodes.total], [clients.confirmed - stillOn, clients.total])
  const text = lost ? `${counts}. ${t.lost(lost.count)}` : counts
  const stillOnAnywhere = stillOn + (switched?.enabled === false ? (receipt.withoutEnvironment?.count ?? 0) : 0)
  if (stillOnAnywhere > 0)
    return (
      <p class="strip stopped" role="alert">
        {text}. {t.stillOn(stillOnAnywhere)}
      </p>
    )
  if (isInEffect(receipt) && !lost)
    // Only someone who has turned a flag off is waiting for good news.
    return (
      switched?.enabled === false && (
        <p class="strip done" role="status">
          {text}
        </p>
      )
    )
  return (
    <details class="strip pending">
      <summary>
        <span role="status">{text}</span>
      </summary>
      <ul>
        {waitingFor.nodes.map(({ name, reason }) => (
          <li>{t.node(name, reason)}</li>
        ))}
        {waitingFor.clients.map(({ kind, lastSeenMs, pollsEveryMs, ...client }) => (
          <li>
            {t.client(
              clientName(client),
              kind,
              formatDuration(lastSeenMs),
              pollsEveryMs && formatDuration(pollsEveryMs),
            )}
          </li>
        ))}
        {waitingFor.formerClients?.map(({ node, count, forMs }) => (
          <li>{t.formerClients(node, count, formatDuration(forMs))}</li>
        ))}
        {receipt.reconnectingForMs !== undefined && <li>{t.reconnecting}</li>}
        {lost?.clients.map((client) => (
          <li>{t.lostClient(clientName(client), client.kind, formatDuration(client.lastSeenMs))}</li>
        ))}
      </ul>
    </details>
  )
}

/** Returns a sentence if the switch is not as this tab has left it, or if a schedule ends a switch-off. */
function revertedText({ switch: result }: Receipt, enabled: boolean): string | undefined {
  if (!result) return undefined
  const { environment, nodesOn, nodesOff, next, replacedBy } = result
  if ((enabled ? nodesOff : nodesOn) > 0)
    return t.reverted(enabled ? 'off' : 'on', environment, replacedBy && isolateBidi(replacedBy.actor))
  return !enabled && next?.enabled ? t.planned(environment, formatExactTime(next.at)) : undefined
}
