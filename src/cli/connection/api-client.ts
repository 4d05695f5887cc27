import { classifyRequest } from '../../authoring/edits/classify-request.ts'
import type { Impact } from '../../authoring/impact/impact.ts'
import { ClusterClock } from '../../base/cluster-clock.ts'
import type { InputIssue } from '../../base/errors.ts'
import { type Hedge, hedgeRequest } from '../../base/hedge-request.ts'
import { parseJson } from '../../base/json/parse-json.ts'
import { clockSkewMsMax } from '../../base/limits.ts'
import { isRefusal, retryRefusals } from '../../base/retry-refusals.ts'
import { unquote } from '../../config/unquote.ts'
import { CommandError, RejectedError } from '../command-error.ts'
import { formatWriteWarnings } from '../output/format-write-warnings.ts'
import { formatImpact } from '../output/impact-text.ts'
import { type ConnectionFailure, checkRedirect, createConnectionError, findCause } from './connection-error.ts'

export interface ApiRequest {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'PUT' | 'DELETE'
  /** Path below `/api/v1`. */
  readonly path: string
  readonly query?: Readonly<Record<string, string | undefined>>
  /** More parameters. If an older node rejects one, the request is sent again without them. */
  readonly optionalQuery?: ApiRequest['query']
  /** The request body. */
  readonly body?: string | Uint8Array
  /** Default: JSON. */
  readonly contentType?: string
  readonly contentEncoding?: string
  /** The version, or the plan of an import, that must still be current. */
  readonly ifMatch?: string
  /** The last event that a stream received. */
  readonly lastEventId?: string
  /** False if the caller handles changes that require approval. By default, the client proposes them. */
  readonly proposes?: boolean
  /** How long `request` waits for the response. Default: as long as the connection lasts. */
  readonly timeoutMs?: number
  /** Called with the number of bytes sent so far. */
  readonly onSent?: (bytes: number) => void
  /** Receives the headers of the response to `request`. */
  readonly onHeaders?: (headers: Headers) => void
}

/** The timeout for reads that only report on a finished write. It leaves time to get past a hung node. */
export const reportTimeoutMs = 10_000

/** Returns a path below `/api/v1` with escaped segments: `buildApiPath('flags', key, 'history')`. */
export function buildApiPath(...segments: readonly string[]): string {
  return `/${segments.map(encodeURIComponent).join('/')}`
}

/** How to reach a mesh. */
export interface Access {
  /** URLs of nodes, separated by commas. */
  readonly urls?: string | undefined
  readonly apiKey?: string | undefined
  /** Receives the header `Flags-Warning` of a response. */
  readonly onWarning?: (warning: string) => void
  /** Receives each successful request that can have written, with the headers of its response. */
  readonly onWrite?: (request: ApiRequest, headers: Headers) => void
  /** Milliseconds without a response after which reads continue at the next node. Default: 5,000. */
  readonly silentMs?: number
}

/** Sends requests to the first reachable node. Throws CommandError with a solution. */
export interface ApiClient {
  /** The node that responded last, initially the first. */
  readonly url: string
  /** Returns the JSON response, or null if it has no body. */
  request(request: ApiRequest): Promise<unknown>
  /** Makes a request if none has told us the cluster's time yet. See `clusterNow`. */
  readClock(): Promise<void>
  /** Returns the response as a stream. */
  open(request: ApiRequest, signal?: AbortSignal): Promise<Response>
}

/** Returns the same client with another `request`. */
export function withRequest(api: ApiClient, request: ApiClient['request']): ApiClient {
  return {
    ...api,
    request,
    get url() {
      return api.url
    },
  }
}

/** Returns the headers with the API key, if there is one. Throws CommandError, which never contains the key. */
export function buildAuthHeaders({ apiKey }: Access): Record<string, string> {
  const key = apiKey && unquote(apiKey)
  if (!key) return {}
  if (/^[\x21-\x7e]+$/.test(key)) return { 'x-api-key': key }
  const found = /\s/.test(key)
    ? 'blanks or line breaks'
    : 'characters other than printable ASCII, such as ä or a curly quote'
  throw new CommandError(`The API key contains ${found}. Set FLAGS_API_KEY to the key alone.`)
}

const unknownOutcome =
  'The change may still take effect. Check flags-mesh audit before you retry, and use --url to reach a healthy node directly.'
/** The writes that can turn an existing flag on or off. */
const switchingWrites = /^(PATCH \/flags|(PUT|POST) \/(flags\/|import|undo))/
const sentChunkBytes = 64 * 1024
/**
 * Keeps each response as long as its body. When the garbage collector takes a response, `fetch` cancels its unread
 * body, which then looks complete and empty.
 */
const responses = new WeakMap<ReadableStream, Response>()

/** Create one client per command: its writes cannot end a stop that was made after its first request. */
export function createApiClient(access: Access): ApiClient {
  const { urls = 'http://127.0.0.1:8080', apiKey, onWarning, onWrite, silentMs = 5_000 } = access
  const nodes = urls.split(',').flatMap((url) => (url.trim() === '' ? [] : nodeUrl(url)))
  if (nodes.length === 0) throw notAnAddress(urls)
  const headers = { accept: 'application/json', ...buildAuthHeaders({ apiKey }) }

  const clock = new ClusterClock()
  let firstSentMs: number | undefined
  let startMark: Readonly<Record<string, string>> | undefined

  async function deliver(sending: Sending): Promise<Response> {
    firstSentMs ??= performance.now()
    const response = await retryRefusals(() => sendToFirst(nodes, sending))
    // A request that was stuck can have seen stops that the user has not. A quick one relies on versions alone, so
    // that clock skew cannot fail a script that runs `on` right after `off`.
    const waitedMs = performance.now() - firstSentMs
    if (clock.isSet) startMark ??= clock.mark(waitedMs < clockSkewMsMax ? 0 : waitedMs)
    return response
  }

  async function readClock(): Promise<void> {
    if (clock.isSet) return
    await client.request({ method: 'GET', path: '/whoami' }).catch((error) => {
      if (!(error instanceof RejectedError)) throw error
    })
  }

  async function open(asked: ApiRequest, signal?: AbortSignal): Promise<Response> {
    const { method, path, query = {}, body, contentType = 'application/json', ifMatch, lastEventId, onSent } = asked
    if (switchingWrites.test(`${method} ${path}`)) await readClock()
    const parameters = new URLSearchParams()
    for (const [name, value] of [asked.optionalQuery ?? {}, query].flatMap(Object.entries))
      if (value !== undefined) parameters.set(name, value)
    const search = parameters.size > 0 ? `?${parameters}` : ''
    const request = (onProgress: () => void): RequestInit => ({
      method,
      headers: {
        ...headers,
        ...(method !== 'GET' && startMark),
        ...(onWrite && method !== 'GET' && { 'flags-report': 'environments' }),
        ...(body !== undefined && { 'content-type': contentType }),
        ...(asked.contentEncoding && { 'content-encoding': asked.contentEncoding }),
        ...(ifMatch !== undefined && { 'if-match': `"${ifMatch}"` }),
        ...(lastEventId !== undefined && { 'last-event-id': lastEventId }),
      },
      ...(body !== undefined && {
        body: createUploadStream(body, (bytes) => {
          onProgress()
          onSent?.(bytes)
        }),
        duplex: 'half',
        // A stream cannot be sent twice, and `fetch` would fail without saying why.
        redirect: 'manual',
      }),
      ...(signal && { signal }),
    })
    const hedge = hedgeRequest(classifyRequest(asked), clock)
    const response = await deliver({ path: `/api/v1${path}${search}`, asked, request, hedge, onWarning, silentMs })
    checkRedirect(response, client.url)
    if (response.body) responses.set(response.body, response)
    const warning = response.headers.get('flags-warning')
    if (warning) onWarning?.(warning)
    if (response.ok && method !== 'GET') onWrite?.(asked, response.headers)
    if (response.ok) return response
    const text = await response.text()
    if (asked.proposes !== false && parseProblem(text).code === 'APPROVAL_REQUIRED') {
      const retried = await open({ ...asked, proposes: false, query: { ...query, propose: 'true' } }, signal)
      // The retry may reach another node, or the protection may be gone, in which case the change has been made.
      if (retried.status !== 202) return retried
      throw await proposed(retried)
    }
    if (method !== 'GET' && [502, 504].includes(response.status) && parseProblem(text).detail === undefined)
      throw new RejectedError(response.status, `${client.url} answered ${response.status}. ${unknownOutcome}`, [])
    const rejection = toRejectedError(response.status, text, client.url)
    if (!Object.keys(asked.optionalQuery ?? {}).some((name) => rejection.rejectsParameter(name))) throw rejection
    return open({ ...asked, optionalQuery: undefined }, signal)
  }

  const client: ApiClient = {
    get url() {
      return nodes[0] as string
    },
    open,
    readClock,
    async request(asked) {
      const response = await open(asked, asked.timeoutMs ? AbortSignal.timeout(asked.timeoutMs) : undefined)
      asked.onHeaders?.(response.headers)
      return parseResponse(await response.text(), client.url)
    },
  }
  return client
}

/** Scripts recognize by exit code 3 that a change waits for approval. */
async function proposed(response: Response): Promise<CommandError> {
  const proposal = (await response.json()) as { readonly url: string; readonly impact?: Impact }
  const effect = formatImpact(proposal.impact)
  const message = `The change needs approval. Nothing was changed. Proposed it: ${proposal.url}`
  return new CommandError(
    `${message}\n${formatWriteWarnings(proposal)}${effect && `Once it is approved:\n${effect}`}`.trimEnd(),
    3,
  )
}

function nodeUrl(text: string): string {
  const url = text.trim().replace(/\/$/, '')
  if (URL.canParse(url) && /^https?:/i.test(url)) return url
  throw notAnAddress(text)
}

function notAnAddress(text: string): CommandError {
  return new CommandError(
    `"${text}" is not the address of a node: set FLAGS_URL or --url to one like http://127.0.0.1:8080.`,
  )
}

interface Sending {
  readonly path: string
  readonly asked: ApiRequest
  /** Creates the request. It calls `onProgress` for each part of the body that it sends. */
  request(onProgress: () => void): RequestInit
  readonly hedge: Hedge
  readonly onWarning: Access['onWarning']
  readonly silentMs: number
}

/**
 * Sends the request to the first node that accepts a connection, and moves this node to the front. Repeats reads at
 * the next node after `silentMs`, or if the node is not ready or overloaded. Never repeats a change that a node has
 * accepted, because it may have taken effect.
 */
async function sendToFirst(nodes: string[], sending: Sending): Promise<Response> {
  const failures: ConnectionFailure[] = []
  for (const [index, node] of [...nodes].entries()) {
    const isLast = index === nodes.length - 1
    try {
      const response = await send(node, sending, isLast)
      if (response.status === 503 && !isLast && (sending.asked.method === 'GET' || (await isRefusal(response)))) {
        await response.body?.cancel()
        failures.push({ node, code: '', message: 'status 503' })
        continue
      }
      nodes.sort((a, b) => Number(b === node) - Number(a === node))
      return response
    } catch (error) {
      const failure = { node, ...findCause(error) }
      failures.push(failure)
      if (!repeatable.has(failure.code)) break
    }
  }
  throw createConnectionError(failures)
}

/** Failures of requests that had no effect. */
const repeatable = new Set([
  'ECONNREFUSED',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'UND_ERR_CONNECT_TIMEOUT',
  'NO_RESPONSE',
])

/**
 * Sends a request to a node. If there is no response, as from a process that hangs, throws NO_RESPONSE for a read that
 * another node can answer, and otherwise warns.
 */
async function send(node: string, sending: Sending, isLast: boolean): Promise<Response> {
  const { path, asked, request, hedge, onWarning, silentMs } = sending
  const message = `no response for ${silentMs / 1_000} s`
  const silence = new AbortController()
  const timer = setTimeout(() => {
    if (asked.method === 'GET' && !isLast) silence.abort(Object.assign(new Error(message), { code: 'NO_RESPONSE' }))
    else onWarning?.(`still waiting for ${node}: ${message}`)
  }, silentMs)
  let attempts = 0
  try {
    return await hedge((attempt) => {
      const isFirst = attempts++ === 0
      const { signal, headers, ...rest } = request(() => isFirst && timer.refresh())
      return fetch(`${node}${path}`, {
        ...rest,
        headers: { ...headers, ...attempt.headers },
        signal: AbortSignal.any([silence.signal, signal, attempt.signal].flatMap((one) => one ?? [])),
      })
    })
  } finally {
    clearTimeout(timer)
  }
}

function parseResponse(text: string, url: string): unknown {
  if (text === '') return null
  try {
    return parseJson(text)
  } catch {
    throw new CommandError(`${url} does not return JSON. Set FLAGS_URL to a node.`)
  }
}

/** Converts a problem (RFC 9457) to an error with a solution. */
function toRejectedError(status: number, text: string, url: string): RejectedError {
  const { detail = `${url} answered ${status}.`, errors, code, flagKey } = parseProblem(text)
  // Nodes of earlier releases lack routes, and have no separate code for that.
  if (code === 'METHOD_NOT_ALLOWED' || /\bno such route\b/.test(detail))
    return new RejectedError(status, `${url} does not support this command. Update the node, or correct FLAGS_URL.`, [])
  return new RejectedError(status, status === 401 ? `${detail} Set FLAGS_API_KEY.` : detail, errors, code, flagKey)
}

interface ProblemText {
  readonly detail: string | undefined
  readonly errors: readonly InputIssue[]
  readonly code?: string
  readonly flagKey?: string
}

function parseProblem(text: string): ProblemText {
  try {
    const { detail, summary = detail, errors, code, flagKey } = parseJson(text) as Record<string, unknown>
    return {
      ...(typeof code === 'string' && { code }),
      ...(typeof flagKey === 'string' && { flagKey }),
      detail: typeof summary === 'string' ? summary : undefined,
      errors: Array.isArray(errors) ? (errors as ProblemText['errors']) : [],
    }
  } catch {
    return { detail: undefined, errors: [] }
  }
}

function createUploadStream(
  body: string | Uint8Array,
  onSent: (bytes: number) => void = () => {},
): ReadableStream<Uint8Array> {
  const bytes = typeof body === 'string' ? Buffer.from(body) : body
  let offset = 0
  return new ReadableStream({
    pull(controller) {
      if (offset >= bytes.length) return controller.close()
      controller.enqueue(bytes.subarray(offset, offset + sentChunkBytes))
      offset = Math.min(offset + sentChunkBytes, bytes.length)
      onSent(offset)
    },
  })
}
