import { abbreviateList } from '../../base/text/list-text.ts'
import { printable } from '../../base/text/printable.ts'
import type { ApiResponse } from '../../schemas/responses.ts'
import { readAvailable } from './read-optional.ts'
import type { Session } from './session.ts'

const namespacesListed = 5

interface Search {
  /** What the command reads without `-n`. */
  readonly covers: 'namespace' | 'namespaces'
  readonly environment?: string | undefined
}

/**
 * Returns a line that says where a command looked, to follow an empty result, or '' if it looked everywhere. The scope
 * can come from a variable, a profile or the key, so people do not always know it.
 */
export async function describeSearch(
  { api, namespace }: Pick<Session, 'api' | 'namespace'>,
  { covers, environment }: Search,
): Promise<string> {
  const caller = await readAvailable<ApiResponse<'whoAmI'>>(api, '/whoami')
  const { namespaces = [], impliedNamespace = 'default' } = caller ?? {}
  const searched =
    namespace ??
    (covers === 'namespace' || namespaces.every((name) => name === impliedNamespace) ? impliedNamespace : undefined)
  const others = searched === undefined ? [] : namespaces.filter((name) => name !== searched)
  if ((searched ?? 'default') === 'default' && others.length === 0 && environment === undefined) return ''
  const places = [environment && `the environment ${environment}`, searched && `the namespace ${searched}`]
  const advice = others.length > 0 ? ` Use -n to look in ${abbreviateList(others, namespacesListed)}.` : ''
  return `${printable(`Searched only ${places.filter(Boolean).join(' in ')}.${advice}`)}\n`
}
