import { RejectedError } from '../command-error.ts'
import type { ApiClient, ApiRequest } from './api-client.ts'
import type { Session } from './session.ts'

/** Returns undefined if the key may not read this, or the node is too old. Throws CommandError if the node fails. */
export async function readAvailable<Body>(
  api: ApiClient,
  path: string,
  query: ApiRequest['query'] = {},
): Promise<Body | undefined> {
  try {
    return (await api.request({ method: 'GET', path, query })) as Body
  } catch (error) {
    if (error instanceof RejectedError && error.status < 500 && error.status !== 429) return undefined
    throw error
  }
}

/** Reads details that a command can do without. Warns if the node fails, so that they do not seem to be empty. */
export async function readOptional<Body>(
  { api, warn }: Pick<Session, 'api' | 'warn'>,
  what: string,
  path: string,
  query: ApiRequest['query'] = {},
): Promise<Body | undefined> {
  try {
    return await readAvailable<Body>(api, path, query)
  } catch (error) {
    if (!(error instanceof RejectedError)) throw error
    warn(`could not read ${what}: ${error.detail}`)
    return undefined
  }
}
