import { classifyPatches } from './switch-patches.ts'

/** These are slow even on a healthy node, so repeating them would only add load. */
const bulkReads = /^\/(backup|export|audit\/(export|verify))$/

interface ApiCall {
  readonly method: string
  /** Path below `/api/v1`. */
  readonly path: string
  readonly body?: string | Uint8Array | undefined
}

/** Recognizes the requests that are safe and cheap to send twice. See `hedgeRequest`. */
export function classifyRequest({ method, path, body }: ApiCall): 'read' | 'switch-off' | 'other' {
  if (method === 'GET') return bulkReads.test(path) ? 'other' : 'read'
  if (method !== 'PATCH' || !/^\/flags(\/[^/]+)?$/.test(path) || typeof body !== 'string') return 'other'
  const patch = JSON.parse(body)
  return classifyPatches(path === '/flags' ? Object.values(patch) : [patch]) === 'switch-off' ? 'switch-off' : 'other'
}
