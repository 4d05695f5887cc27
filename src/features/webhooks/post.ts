import { type LookupAddress, type LookupAllOptions, lookup } from 'node:dns'
import type { AgentOptions } from 'node:http'
import type { LookupFunction } from 'node:net'
import { promisify } from 'node:util'
import { nodeTime } from '../../base/node-time.ts'
import type { Message } from './message.ts'
import { isPrivateHost, isPublicAddress } from './public-address.ts'
import type { WebhookTest } from './webhooks.ts'

/** Standard Webhooks asks receivers to answer within 15 to 30 s. */
const responseWithinMs = 15_000

/** The response of a receiver. */
export interface ReceiverResponse {
  readonly status: number
  /** The pause that the receiver requested; 0 for none. */
  readonly retryAfterMs: number
}

/**
 * Sends a message and resolves with the response, or rejects on timeout. Never follows redirects. Unless private
 * networks are allowed, it only connects to public addresses, so that webhook administrators cannot reach the node's
 * network (SSRF). It connects to the very address that it checked, unless a proxy resolves the name again.
 */
export async function post(
  { url, headers, body }: Message,
  allowPrivate: boolean,
  resolveName: LookupAll = lookup,
): Promise<ReceiverResponse> {
  const target = new URL(url)
  if (!allowPrivate && isPrivateHost(target)) throw privateAddress(target.hostname)
  const { Agent, globalAgent, request } =
    target.protocol === 'https:' ? process.getBuiltinModule('node:https') : process.getBuiltinModule('node:http')
  // Node.js sets it with NODE_USE_ENV_PROXY=1.
  const { proxyEnv } = (globalAgent as unknown as { readonly options: AgentOptions }).options
  const lookupPublic = publicLookupWith(resolveName)
  if (proxyEnv && !allowPrivate) await promisify(lookupPublic)(target.hostname.replace(/^\[|\]$/g, ''), {})
  return new Promise((resolve, reject) => {
    const sent = request(
      target,
      {
        method: 'POST',
        headers: { ...headers, 'content-length': Buffer.byteLength(body) },
        lookup: allowPrivate ? undefined : lookupPublic,
        agent: proxyEnv ? new Agent({ proxyEnv, timeout: responseWithinMs }) : false,
      },
      (response) => {
        resolve({ status: response.statusCode ?? 0, retryAfterMs: retryAfterMs(response.headers['retry-after']) })
        // The body of the response is not needed.
        response.destroy()
      },
    )
    const late = new Error(`no response within ${responseWithinMs / 1_000} s`)
    const timer = setTimeout(() => {
      // A request that waits for the tunnel of a proxy emits no error.
      reject(late)
      sent.destroy(late)
    }, responseWithinMs).unref()
    sent.on('close', () => clearTimeout(timer))
    sent.on('error', reject)
    sent.end(body)
  })
}

/** Returns what administrators see of a response. */
export function toTestResult(response: ReceiverResponse | Error): WebhookTest {
  if (response instanceof Error) return { delivered: false, reason: response.message }
  return { delivered: response.status >= 200 && response.status < 300, status: response.status }
}

/** `Retry-After` is a number of seconds or a date (RFC 9110, 10.2.3). */
function retryAfterMs(text = ''): number {
  const waitMs = /^\d+$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - nodeTime.wallMs()
  return waitMs > 0 ? waitMs : 0
}

type LookupAll = (
  host: string,
  options: LookupAllOptions,
  callback: (error: NodeJS.ErrnoException | null, addresses: LookupAddress[]) => void,
) => void

const publicLookupWith =
  (resolveName: LookupAll): LookupFunction =>
  (host, options, callback) => {
    resolveName(host, { ...options, all: true }, (error, addresses) => {
      if (error) return callback(error, '')
      const [first] = addresses
      if (!first || !addresses.every(({ address }) => isPublicAddress(address)))
        return callback(privateAddress(host), '')
      if (options.all) callback(null, addresses)
      else callback(null, first.address, first.family)
    })
  }

function privateAddress(host: string): Error {
  return new Error(`${host} is in a private network; only nodes with --hooks-private send to private networks`)
}
