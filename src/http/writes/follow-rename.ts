import type { FastifyReply } from 'fastify'
import type { Catalog } from '../../catalog/ports.ts'
import { addWarning } from '../add-warning.ts'

/** Returns the key of the flag that a write changes. Warns if the request names a former key. */
export function followRename(
  reply: FastifyReply,
  catalog: Pick<Catalog, 'currentKey'>,
  namespace: string,
  key: string,
): string {
  const current = catalog.currentKey(namespace, key)
  if (current !== key) addWarning(reply, `${key} was renamed, so the change applies to ${current}`)
  return current
}
