import { printable } from '../../base/text/printable.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { areSimilar } from '../../evaluation/model/values/similar-names.ts'
import type { SearchResult } from '../../schemas/overview.ts'
import { CommandError, RejectedError } from '../command-error.ts'
import type { ApiClient } from './api-client.ts'

/** Extends a "flag not found" error with the namespace that has the flag, or else with a similar key. */
export async function withFlagSuggestion(
  error: unknown,
  { api, namespace }: { readonly api: ApiClient; readonly namespace: string | undefined },
): Promise<unknown> {
  if (!(error instanceof RejectedError)) return error
  const key = error.flagKey
  if (key === undefined) return error
  const found = (await api
    .request({ method: 'GET', path: '/search', query: { text: key } })
    .catch(() => null)) as SearchResult | null
  const homes = (found?.flags ?? []).filter((one) => one.key === key && one.namespace !== (namespace ?? 'default'))
  if (homes.length > 0) {
    const options = homes.map((one) => `-n ${one.namespace}`).join(' or ')
    return new CommandError(`There is no flag "${printable(key)}" in this namespace. Use ${options}.`, error.exitCode)
  }
  // One page is sufficient for a suggestion. The caller reports the first error in every case.
  const page = await api.request({ method: 'GET', path: '/flags', query: { namespace } }).catch(() => null)
  const similar = (page as { readonly flags?: readonly Flag[] } | null)?.flags?.find((one) => areSimilar(one.key, key))
  return similar ? new CommandError(`${error.message} Did you mean ${similar.key}?`, error.exitCode) : error
}
