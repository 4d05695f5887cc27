import { computed, signal } from '@preact/signals'
import { classifyRequest } from '../../authoring/edits/classify-request.ts'
import { ClusterClock, clusterNow, toleratedOffsetMs } from '../../base/cluster-clock.ts'
import { type Attempt, hedgeRequest } from '../../base/hedge-request.ts'
import { parseJson } from '../../base/json/parse-json.ts'
import { retryRefusals } from '../../base/retry-refusals.ts'
import { now } from '../components/format.ts'
import { root } from '../root.ts'

/** Statuses of a node, or of a proxy before it, that is busy or not ready. */
const temporary: readonly number[] = [429, 502, 503, 504]
/** Minimum milliseconds until a failed request is repeated. */
const againMs = 2_000

/** An error response from the node (RFC 9457). */
export class Problem extends Error {
  readonly status: number
  readonly code: string
  readonly faults: readonly Issue[]
  readonly retryAfterMs: number

  constructor(status: number, body: ProblemBody, retryAfterMs = 0) {
    super(body.summary ?? body.detail ?? body.title ?? `The node answered ${status}.`)
    this.status = status
    this.code = body.code ?? ''
    this.faults = body.errors ?? []
    this.retryAfterMs = retryAfterMs
  }
}

/** Returns how many milliseconds to wait before retrying, or undefined if a retry would fail too. */
export function getRetryDelayMs(error: unknown): number | undefined {
  if (!(error instanceof Problem)) return againMs
  return temporary.includes(error.status) ? Math.max(againMs, error.retryAfterMs) : undefined
}

export interface Issue {
  readonly path: string
  readonly message: string
}

interface ProblemBody {
  readonly title?: string
  readonly detail?: string
  readonly summary?: string
  readonly code?: string
  readonly errors?: readonly Issue[]
}

/**
 * The API key, or the token of a login. Scripts cannot read the cookie that restores it: see
 * docs/decisions/031-a-cookie-restores-the-login-of-the-page.md.
 * Undefined before the login.
 */
export const apiKey = signal<string | undefined>(undefined)
/** The URL of the connected node, or '' for the node that served the page. */
export const nodeUrl = signal('')
/** Starts over for each node, because an older one would reject the clock's headers in a cross-origin request. */
export const clusterClock = computed(() => {
  void nodeUrl.value
  return new ClusterClock()
})
/** What the page knew when each of the open dialogs appeared, oldest first. */
const dialogMarks = new Set<{ headers: ReturnType<ClusterClock['mark']> }>()

/** Keeps writes from ending the stops that a dialog hides from the user. Call the result when it closes. */
export function markDialogOpen(): () => void {
  const mark = { headers: clusterClock.peek().mark() }
  dialogMarks.add(mark)
  return () => dialogMarks.delete(mark)
}

/** True if the node requires a key, or rejected the current one. */
export const isLockedOut = signal(false)
/** The last key or session that the node rejected, and its reason. */
export const rejectedKey = signal<string | undefined>(undefined)
export const rejectedReason = signal('')

export interface RejectedWrite {
  readonly path: string
  readonly options: AskOptions
}

/**
 * The error code for a write that needs approval. The dashboard proposes it, or offers to, instead of showing an error.
 */
export const awaitsApproval = 'APPROVAL_REQUIRED'
/** The last write that requires approval. The page offers to propose it. */
export const rejectedWrite = signal<RejectedWrite | undefined>(undefined)

/** The data that all screens share. */
type Shared = 'flags' | 'mesh' | 'proposals'

/** The latest errors from loading shared data. The dashboard shows them at the top of every page. */
export const notLoaded = signal<ReadonlyMap<Shared, Problem>>(new Map())

/** Records the result of a request. Only a success removes an error. */
export function noteLoad(what: Shared, error?: unknown): void {
  const all = new Map(notLoaded.peek())
  if (error instanceof Problem) all.set(what, error)
  else if (error !== undefined || !all.delete(what)) return
  notLoaded.value = all
}

/** Milliseconds to wait for a response. A slower node on the same network is not usable. */
const responseMsMax = 1_000

export interface NodeResponse<T> {
  readonly status: number
  readonly body: T
  readonly headers: Headers
}

export interface Options {
  readonly method?: string
  readonly query?: Readonly<Record<string, string | number | undefined>>
  readonly body?: unknown
  readonly headers?: Readonly<Record<string, string>>
  readonly signal?: AbortSignal
  /** Called if the write requires approval, after it is proposed or applied in an emergency. */
  readonly onProposed?: (id?: string) => void
  /** Default: omit. Only `/login` uses a cookie. */
  readonly credentials?: RequestCredentials
  /** True for requests that continue after the user has left the page. */
  readonly keepalive?: boolean
  /** Warnings that a preview has shown. The page does not repeat them after the write. */
  readonly reviewed?: readonly Issue[] | undefined
}

/**
 * The place for the warnings of a response. A request with a method must name it, so that the type check finds a
 * caller that has not decided.
 */
type WarningsPlace =
  | 'toast' // They replace the warnings of the last write at the bottom of the page.
  | 'caller' // The caller shows them. Those of the last write stay.
  | 'none' // The request changes no data and has no warnings. Those of the last write stay.

export type AskOptions = Options &
  ({ readonly method?: never; readonly warnings?: never } | { readonly warnings: WarningsPlace })

/** The warnings of the last write, until the user closes them. */
export const writeWarnings = signal<readonly Issue[]>([])

/**
 * Sends a request to the node, and shows the warnings of a write. Throws Problem for error responses, and TypeError
 * without a response.
 */
export async function callApi<T>(path: string, options: AskOptions = {}): Promise<NodeResponse<T>> {
  const response = await send(path, options)
  const text = await response.text()
  const body = (text === '' ? undefined : parseJson(text)) as T
  const result = { status: response.status, body, headers: response.headers }
  // 202 is a proposal, whose message includes the warnings.
  if (options.warnings === 'toast' && result.status !== 202) {
    const known = new Set(options.reviewed?.map(({ message }) => message))
    writeWarnings.value = readWarnings(result).filter(({ message }) => !known.has(message))
  }
  return result
}

/** Returns the warnings in the body and in the header of a response. */
export function readWarnings({ body, headers }: NodeResponse<unknown>): readonly Issue[] {
  const { warnings = [] } = (body ?? {}) as { readonly warnings?: readonly Issue[] }
  const message = headers.get('flags-warning')
  return message === null ? warnings : [...warnings, { path: '', message }]
}

/** Returns the body of a GET request. */
export async function get<T>(path: string, query?: Options['query']): Promise<T> {
  return (await callApi<T>(path, { query })).body
}

/** Returns the unread response, for streams. */
export async function send(path: string, options: AskOptions): Promise<Response> {
  const { method = 'GET', query = {}, body, headers, signal, credentials = 'omit', keepalive } = options
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== '')
  const search = new URLSearchParams(given.map(([name, value]) => [name, String(value)]))
  const key = apiKey.peek()
  const url = `${nodeUrl.peek() || root}/api/v1${path}${search.size > 0 ? `?${search}` : ''}`
  const clock = clusterClock.peek()
  const [dialogMark] = dialogMarks
  const request = {
    method,
    credentials,
    keepalive,
    headers: {
      ...(key !== undefined && { 'x-api-key': key }),
      ...(body !== undefined && { 'content-type': 'application/json' }),
      ...(method !== 'GET' && clock.isSet && { ...clock.mark(), ...dialogMark?.headers }),
      ...headers,
    },
    ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
  }
  const fetchOnce = (attempt: Attempt) =>
    fetch(url, {
      ...request,
      ...attempt,
      headers: { ...request.headers, ...attempt.headers },
      signal: AbortSignal.any([signal, attempt.signal].flatMap((one) => one ?? [])),
    })
  // Only the page's own URL can be a load balancer.
  const hedge = hedgeRequest(nodeUrl.peek() === '' ? classifyRequest({ ...request, path }) : 'other', clock)
  const deliver = () => hedge(fetchOnce)
  // Pages retry their reads themselves: see `getRetryDelayMs`.
  const response = await (method === 'GET' ? deliver() : retryRefusals(deliver))
  if (Math.abs(clusterNow() - now.peek()) > toleratedOffsetMs) now.value = clusterNow()
  if (response.ok) return response
  const problem: ProblemBody = await response.json().catch(() => ({}))
  // The response to a request with an earlier key can arrive after the login with another one.
  if (response.status === 401 && key === apiKey.peek()) {
    isLockedOut.value = true
    rejectedKey.value = key
    rejectedReason.value = problem.detail ?? ''
  }
  // The error tells the user about the stop, so trying again is a deliberate override.
  if (problem.code === 'STOPPED' && dialogMark) dialogMark.headers = clock.mark()
  if (problem.code === awaitsApproval && !path.startsWith('/proposals')) rejectedWrite.value = { path, options }
  throw new Problem(response.status, problem, Number(response.headers.get('retry-after') ?? 0) * 1_000)
}

/** Returns whether a node responds, without sending it the API key. '' is the node that served the page. */
export async function isReachable(url: string): Promise<boolean> {
  const signal = AbortSignal.timeout(responseMsMax)
  return fetch(`${url || root}/api/v1/health/ready`, { credentials: 'omit', signal }).then(
    ({ ok }) => ok,
    () => false,
  )
}

/** Returns the path of a flag, segment or API key, with its key escaped. */
export function buildApiPath(kind: 'flags' | 'segments' | 'keys' | 'environments', key: string): string {
  return `/${kind}/${encodeURIComponent(key)}`
}
