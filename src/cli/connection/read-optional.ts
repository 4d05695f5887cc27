import { RejectedError } from '../command-error.ts'
import type { ApiClient, ApiRequest } from './api-client.ts'

/** Reads details that a command can do without. Returns undefined if the key may not, or the node is too old. */
export async function readOptional<Body>(
  api: ApiClient,
  path: string,
  query: ApiRequest['query'] = {},
): Promise<Body | undefined> {
  try {
    return (await api.request({ method: 'GET', path, query })) as Body
  } catch (error) {
    if (error instanceof RejectedError) return undefined
    throw error
  }
}
