import { type EventFields, EventParser } from '../../base/event-stream.ts'
import { isHidden } from '../../base/hidden-tab.ts'
import { replaceNonJson } from '../../evaluation/model/values/whole-numbers.ts'
import { schemaVersion } from '../../evaluation/ruleset/schema-version.ts'
import { FlagsClientError, toClientError } from '../errors.ts'
import { IdleTimeout } from './idle-timeout.ts'
import type { NodeClock } from './node-clock.ts'
import { releaseProcess, saysGoodbye } from './release-process.ts'
import { parseObject, readChunks } from './response-body.ts'

/** Nodes replace flags with a newer schema by errors. */
const accepted = `schema=${schemaVersion};protocol=2`
/** Maximum characters of a request that continues after the user has left the page. Browsers allow 64 KB in total. */
const keptCharactersMax = 20_000
/** Maximum milliseconds until a response starts, and between its chunks. */
const responseMs = 10_000
/** The same for a serverless function, whose caller waits. */
const serverlessResponseMs = 2_000
/** Maximum milliseconds until a stream delivers its greeting. A proxy that buffers streams never delivers it. */
const greetingMs = 5_000
/** Milliseconds without data after which a stream counts as dead. Nodes send a comment every 15 s. */
const silenceMs = 40_000
/** Maximum milliseconds to wait before a retry, even if a node or a proxy asks for more. */
export const retryMsMax = 120_000
/** Maximum bytes of a ruleset, equal to the limit of an import. */
const rulesetBytesMax = 64 * 1024 * 1024

export interface Scope {
  readonly namespace: string
  readonly environment: string
}

export interface NodeApiOptions {
  /** Lets receipts recognize the polls and streams that this client has replaced. */
  readonly id?: string
  readonly requestedScope: Partial<Scope>
  readonly apiKey?: string | undefined
  readonly instance?: string | undefined
  readonly serverless?: boolean | undefined
  readonly fetch: typeof fetch
  /** True if the client also uses nodes that other nodes name. */
  readonly discover: boolean
  /**
   * True if the client was configured with an `https:` URL. It then never sends its key to an `http:` URL from another
   * source.
   */
  readonly isSecure: boolean
  /** Learns the time from each response. */
  readonly clock: NodeClock
  /** Aborts all requests. */
  readonly signal: AbortSignal
}

/** A request to a node. `NodeApi` adds the scope and the key. */
export interface NodeRequest {
  readonly path: string
  readonly query?: Readonly<Record<string, string>>
  readonly headers?: Readonly<Record<string, string>>
  /** Sent with POST, as JSON. A text is JSON already. */
  readonly body?: object | string
}

export interface OpenStream {
  /** Includes comments, as events without fields. Throws FlagsClientError if it exceeds a limit. */
  readonly events: AsyncIterable<EventFields>
  readonly headers: Headers
  /** Ends the stream. */
  end(): void
}

/** Sends the client's HTTP requests to nodes. All methods throw only FlagsClientError. */
export class NodeApi {
  readonly #options: NodeApiOptions
  readonly #accepted: string

  constructor(options: NodeApiOptions) {
    this.#options = options
    this.#accepted = options.id ? `${accepted};client=${options.id};goodbye=${saysGoodbye}` : accepted
  }

  /** Sends a request and reads its response. Fails if the node makes no progress for `responseMs`. */
  async ask<ReceivedResponse>(
    node: string,
    request: NodeRequest,
    read: (response: Response, idleTimeout: IdleTimeout) => Promise<ReceivedResponse>,
  ): Promise<ReceivedResponse> {
    const idleTimeout = new IdleTimeout(this.#options.signal)
    idleTimeout.wait(this.#options.serverless ? serverlessResponseMs : responseMs)
    try {
      return await read(await this.#fetch(node, request, idleTimeout), idleTimeout)
    } catch (error) {
      throw explained(error, node, idleTimeout)
    } finally {
      idleTimeout.end()
    }
  }

  /** Requests what a client with this position lacks. `text` is undefined if that is nothing. */
  poll(node: string, request: NodeRequest, position: string | undefined): Promise<{ headers: Headers; text?: string }> {
    const accept = `application/json;${this.#accepted}${this.#options.serverless ? ';transient=true' : ''}`
    const sent = { accept, ...(position && { 'last-event-id': position }) }
    return this.ask(node, { ...request, headers: sent }, async (response, idleTimeout) => {
      const { headers, status, ok } = response
      if (status === 304) return { headers }
      if (!ok) throw await toResponseError(node, response)
      return { headers, text: await readText(response, idleTimeout) }
    })
  }

  /** Answers the question of a stream. An empty answer is the smallest request that every client may send. */
  confirm(node: string, body = '{"confirm":""}'): Promise<Headers> {
    return this.ask(node, { path: '/stream', body }, async (response) => {
      if (!response.ok) throw await toResponseError(node, response)
      await response.text()
      return response.headers
    })
  }

  /** Opens a stream. Nodes of earlier releases send their first event only for an id. */
  async follow(node: string, request: NodeRequest, position = 'none'): Promise<OpenStream> {
    const idleTimeout = new IdleTimeout(this.#options.signal)
    idleTimeout.wait(greetingMs)
    try {
      const headers = { 'last-event-id': position, accept: `text/event-stream;${this.#accepted}` }
      const response = await this.#fetch(node, { ...request, headers }, idleTimeout)
      if (!response.ok) throw await toResponseError(node, response)
      if (!response.headers.get('content-type')?.startsWith('text/event-stream'))
        throw new FlagsClientError('MALFORMED', `${node} does not return a stream.`)
      const chunks = readChunks(response)
      if (!chunks) throw new FlagsClientError('MALFORMED', 'This `fetch` does not support streams.')
      return {
        events: readEvents(chunks, idleTimeout, node),
        headers: response.headers,
        end: () => idleTimeout.end(),
      }
    } catch (error) {
      idleTimeout.end()
      throw explained(error, node, idleTimeout)
    }
  }

  /** Returns the other nodes that a response names, or undefined if it does not name any or the client ignores them. */
  readNodeUrls(headers: Headers, name = 'flags-nodes'): string[] | undefined {
    const { discover, isSecure } = this.#options
    const allowed = isSecure ? 'https:' : 'http'
    const named = discover ? headers.get(name)?.split(',') : undefined
    return named?.map((url) => url.trim()).filter((url) => url.startsWith(allowed))
  }

  async #fetch(node: string, { path, query, headers, body }: NodeRequest, { signal }: IdleTimeout): Promise<Response> {
    const { requestedScope, apiKey, instance, serverless, fetch, clock } = this.#options
    const url = `${node}${path}?${new URLSearchParams({ ...requestedScope, ...query })}`
    const sentAtMs = Date.now()
    const text = typeof body === 'object' ? JSON.stringify(body, replaceNonJson) : body
    const hasBegun = path.startsWith('/stream') ? releaseProcess(url) : undefined
    try {
      const response = await fetchSafely(fetch, url, {
        ...(text && { method: 'POST', body: text, keepalive: isHidden() && text.length < keptCharactersMax }),
        headers: {
          ...headers,
          // A gateway can forget an idle connection while the function is frozen.
          ...(serverless && { connection: 'close' }),
          ...(body && { 'content-type': 'application/json' }),
          ...(apiKey !== undefined && { 'x-api-key': apiKey }),
          ...(instance && { 'flags-instance': encodeURI(instance) }),
        },
        signal,
      })
      clock.learn(response.headers.get('date'), sentAtMs)
      return response
    } finally {
      hasBegun?.()
    }
  }
}

/** Maximum redirects, as in browsers. */
const redirectsMax = 20

/**
 * Calls `fetch`, but rejects redirects from HTTPS to HTTP, which would send the key unencrypted. Browsers reject them
 * themselves, and hide the target of a redirect.
 */
async function fetchSafely(fetcher: typeof fetch, url: string, request: RequestInit): Promise<Response> {
  if (!url.startsWith('https:')) return fetcher(url, request)
  let at = url
  for (let redirects = 0; redirects <= redirectsMax; redirects++) {
    const response = await fetcher(at, { ...request, redirect: 'manual' })
    if (response.type === 'opaqueredirect') return fetcher(at, request)
    const location = response.headers.get('location')
    if (location === null || response.status < 300 || response.status > 399) return response
    at = new URL(location, at).href
    if (!at.startsWith('https:'))
      throw new FlagsClientError('MALFORMED', `${url} redirects to ${at}, which is not encrypted.`)
  }
  throw new FlagsClientError('MALFORMED', `${url} redirects more than ${redirectsMax} times.`)
}

/** Converts an error response to a FlagsClientError. */
export async function toResponseError(node: string, response: Response): Promise<FlagsClientError> {
  const { status } = response
  const message = `${node} returns ${status}. ${readErrorDetail(await response.text().catch(() => ''))}`.trim()
  if (status === 401 || status === 403) return new FlagsClientError('REFUSED', message)
  if (status !== 429 && status !== 503) return new FlagsClientError('MALFORMED', message)
  // It can also be a date.
  const seconds = Number(response.headers.get('retry-after')) || 1
  return new FlagsClientError('BUSY', message, Math.min(seconds * 1_000, retryMsMax))
}

/** Extracts the detail from an RFC 9457 problem or an OFREP error. Returns '' for any other body. */
function readErrorDetail(text: string): string {
  const { errorDetails, detail = errorDetails } = parseObject(text)
  return typeof detail === 'string' ? detail : ''
}

function explained(error: unknown, node: string, { expired }: IdleTimeout): FlagsClientError {
  if (expired) return new FlagsClientError('TIMEOUT', `${node} does not respond in time.`)
  return toClientError(error, `Cannot reach ${node}`)
}

async function readText(response: Response, idleTimeout: IdleTimeout): Promise<string> {
  const chunks = readChunks(response)
  if (!chunks) return response.text()
  const decoder = new TextDecoder()
  let text = ''
  let bytes = 0
  for await (const chunk of chunks) {
    idleTimeout.wait(responseMs)
    bytes += chunk.length
    if (bytes > rulesetBytesMax)
      throw new FlagsClientError('TOO_LARGE', `The ruleset has more than ${rulesetBytesMax} bytes.`)
    text += decoder.decode(chunk, { stream: true })
  }
  return text + decoder.decode()
}

async function* readEvents(
  chunks: AsyncIterable<Uint8Array>,
  idleTimeout: IdleTimeout,
  node: string,
): AsyncGenerator<EventFields> {
  const decoder = new TextDecoder()
  const parser = new EventParser()
  try {
    for await (const chunk of chunks) {
      idleTimeout.wait(silenceMs)
      yield* parser.feed(decoder.decode(chunk, { stream: true }))
      if (parser.pending.length > rulesetBytesMax)
        throw new FlagsClientError('TOO_LARGE', `${node} sends an event of more than ${rulesetBytesMax} characters.`)
      // At the latest with the next comment of the node.
      if (isHidden()) return
    }
  } catch (error) {
    throw explained(error, node, idleTimeout)
  } finally {
    idleTimeout.end()
  }
}
