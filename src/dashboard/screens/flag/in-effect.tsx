import { useEffect, useState } from 'preact/hooks'
import type { ApiResponse } from '../../../schemas/responses.ts'
import { get, pathOf, retryMsOf } from '../../api/client.ts'
import { lasting } from '../../components/format.ts'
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
  const { key, namespace, version } = lastWrite.value ?? {}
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
        const found = await get<Receipt>(`${pathOf('flags', flagKey)}/reach`, { namespace, version })
        if (!isWanted) return
        setReceipt(found)
        if (isEverywhere(found)) return
      } catch (error) {
        // Keys with restrictions may not see the clients, and older nodes do not know them.
        const retryMs = retryMsOf(error)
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
  }, [key, namespace, version, flagKey])
  if (!receipt) return null
  const { nodes, clients, waitingFor } = receipt
  const text = t.text([nodes.reached, nodes.total], [clients.confirmed, clients.total])
  if (isEverywhere(receipt)) return <p role="status">{text}</p>
  return (
    <details>
      <summary>
        <span role="status">{text}</span>
      </summary>
      <ul>
        {waitingFor.nodes.map(({ name, reason }) => (
          <li>{t.node(name, reason)}</li>
        ))}
        {waitingFor.clients.map(({ name, address, kind, lastSeenMs, pollsEveryMs }) => (
          <li>{t.client(name ?? address, kind, lasting(lastSeenMs), pollsEveryMs && lasting(pollsEveryMs))}</li>
        ))}
      </ul>
    </details>
  )
}

function isEverywhere({ nodes, clients }: Receipt): boolean {
  return nodes.reached === nodes.total && clients.confirmed === clients.total
}
