import { randomBytes } from 'node:crypto'
import { joinFlat } from '../../base/text/join-flat.ts'

/**
 * Returns a function that creates request ids. Ids appear in logs and in the audit log, also on other nodes and after a
 * restart, so each process uses its own random prefix. The rest is a counter, because every evaluation needs an id.
 */
export function requestIds(): () => string {
  const prefix = `${randomBytes(6).toString('base64url')}-`
  let count = 0
  return () => joinFlat(prefix, (++count).toString(36))
}
