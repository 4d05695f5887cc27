import { useEffect, useRef, useState } from 'preact/hooks'
import { get, getRetryDelayMs, type Options, Problem } from '../api/client.ts'
import type { Audit, AuditEntry, Segment } from '../api/types.ts'
import { lostSince } from './connection.ts'
import { mesh } from './mesh.ts'
import { environment, namespace } from './scope.ts'
import { applyOverrides } from './segments.ts'

export interface ResponseState<T> {
  readonly body?: T
  /** Callers show it, with `Fault` or `NotLoaded`. */
  readonly problem?: Error
  readonly again: () => void
}

/**
 * Calls `load` again when `name` or one of the `versions` changes, after a reconnect, and after a failure that can be
 * temporary. The banner of the page reports failures without a response.
 *
 * Ignores responses for another name, and those that a later request has overtaken. Takes responses and errors for
 * earlier versions, because a busy mesh can change during every request.
 */
function useLoaded<T>(
  load: () => Promise<T>,
  [name, ...versions]: readonly [name: string, ...versions: unknown[]],
  { take, fail }: { readonly take: (body: T) => void; readonly fail: (problem: Problem) => void },
): void {
  const isLost = lostSince.value !== undefined
  /** The number of the last request, and of the last request whose response is shown or not wanted. */
  const requests = useRef({ asked: 0, done: 0 }).current
  useEffect(() => {
    return () => {
      requests.done = requests.asked
    }
  }, [name, isLost])
  useEffect(() => {
    let isLast = true
    let timer: ReturnType<typeof setTimeout> | undefined
    function ask(): void {
      const requestNumber = ++requests.asked
      load().then(
        (body) => {
          if (requestNumber <= requests.done) return
          requests.done = requestNumber
          take(body)
        },
        (error: unknown) => {
          if (requestNumber <= requests.done) return
          requests.done = requestNumber
          if (error instanceof Problem) fail(error)
          const waitMs = getRetryDelayMs(error)
          if (isLast && waitMs !== undefined) timer = setTimeout(ask, waitMs)
        },
      )
    }
    ask()
    return () => {
      isLast = false
      clearTimeout(timer)
    }
  }, [name, isLost, ...versions])
}

/**
 * Returns the response to a GET request. Repeats the request when the path, query or `version` changes. Keeps the last
 * response until the next one arrives.
 */
export function useResponse<T>(
  path: string,
  query: Options['query'] = {},
  version: unknown = undefined,
): ResponseState<T> {
  const [response, setResponse] = useState<Omit<ResponseState<T>, 'again'>>({})
  const [count, setCount] = useState(0)
  useLoaded(() => get<T>(path, query), [JSON.stringify([path, query]), version, count], {
    take: (body) => setResponse({ body }),
    fail: (problem) => setResponse({ problem }),
  })
  return { ...response, again: () => setCount((held) => held + 1) }
}

/** Ignores a 403 response. Use it for optional details that restricted keys cannot read. */
export function unlessForbidden(problem: Error | undefined): Error | undefined {
  return problem instanceof Problem && problem.status === 403 ? undefined : problem
}

export interface Entries {
  /** Undefined until the first page is loaded. */
  readonly entries?: readonly AuditEntry[]
  readonly problem?: Error
  /** Loads older entries. Undefined at the end. */
  readonly more?: () => void
}

/** Returns changes of all nodes, newest first and page by page. Reloads all of these pages after each change. */
export function useAudit(query: Options['query']): Entries {
  const name = JSON.stringify(query)
  const [wanted, setWanted] = useState({ name, pages: 1 })
  const [response, setResponse] = useState<Partial<Audit> & Pick<Entries, 'problem'>>({})
  const pages = wanted.name === name ? wanted.pages : 1
  useLoaded(() => loadAudit(query, pages), [name, pages, mesh.value?.ruleset.root], {
    take: setResponse,
    fail: (problem) => setResponse((held) => ({ ...held, problem })),
  })
  const { entries, problem, nextCursor } = response
  return { entries, problem, more: nextCursor ? () => setWanted({ name, pages: pages + 1 }) : undefined }
}

async function loadAudit(query: Options['query'], pages: number): Promise<Audit> {
  const entries: AuditEntry[] = []
  let cursor: string | undefined
  for (let read = 0; read < pages && (read === 0 || cursor !== undefined); read++) {
    const page: Audit = await get('/audit', { ...query, cursor })
    entries.push(...page.entries)
    cursor = page.nextCursor
  }
  return { entries, nextCursor: cursor }
}

/** Returns the segments as they apply in the selected environment. */
export function useSegments(): ReturnType<typeof useStoredSegments> {
  const { body, problem } = useStoredSegments()
  return { body: body && applyOverrides(body, environment.value), problem }
}

/** Returns all segments and overrides of the namespace. Loads them again when `version` changes. */
export function useStoredSegments(version?: unknown): Pick<ResponseState<readonly Segment[]>, 'body' | 'problem'> {
  const [response, setResponse] = useState<Omit<ResponseState<readonly Segment[]>, 'again'>>({})
  const space = namespace.value
  useLoaded(() => loadSegments(space), [space, version], {
    take: (body) => setResponse({ body }),
    fail: (problem) => setResponse({ problem }),
  })
  return response
}

interface SegmentPage {
  readonly segments: readonly Segment[]
  readonly nextCursor?: string
}

async function loadSegments(namespace: string): Promise<readonly Segment[]> {
  const segments: Segment[] = []
  let cursor: string | undefined
  do {
    const page: SegmentPage = await get('/segments', { namespace, limit: 1_000, cursor })
    segments.push(...page.segments)
    cursor = page.nextCursor
  } while (cursor !== undefined)
  return segments
}
