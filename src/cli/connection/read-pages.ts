import type { Flag } from '../../evaluation/model/model.ts'
import { RejectedError } from '../command-error.ts'
import { type ApiClient, buildApiPath } from './api-client.ts'

/** Returns all flags or segments that match the query. */
export async function readPages<Item>(
  api: ApiClient,
  what: 'flags' | 'segments',
  query: Readonly<Record<string, string | undefined>>,
): Promise<readonly Item[]> {
  const found: Item[] = []
  let cursor: string | undefined
  do {
    const page = await api.request({ method: 'GET', path: `/${what}`, query: { ...query, cursor } })
    const { [what]: items = [], nextCursor } = page as Partial<Record<typeof what, Item[]>> & { nextCursor?: string }
    found.push(...items)
    cursor = nextCursor
  } while (cursor !== undefined)
  return found
}

/** Fetches the flags with these keys. Skips any that cannot be read, because the write itself will report why. */
export async function readFlagsByKey(
  { api, namespace }: { readonly api: ApiClient; readonly namespace: string | undefined },
  keys: readonly string[],
): Promise<readonly Flag[]> {
  const path = buildApiPath('flags', keys[0] ?? '')
  try {
    if (keys.length === 1) return [(await api.request({ method: 'GET', path, query: { namespace } })) as Flag]
    return (await readPages<Flag>(api, 'flags', { namespace })).filter(({ key }) => keys.includes(key))
  } catch (error) {
    if (error instanceof RejectedError) return []
    throw error
  }
}
