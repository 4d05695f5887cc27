import type { Now } from '../../../src/base/clock.ts'
import { nodeTime } from '../../../src/base/node-time.ts'
import type { Catalog } from '../../../src/catalog/ports.ts'
import { type Approvals, createApprovals } from '../../../src/features/approvals/approvals.ts'
import { type AccessRights, createAccessRights } from '../../../src/features/sign-in/access-rights.ts'
import { secrets } from '../../../src/node/crypto.ts'

const known = new WeakMap<object, AccessRights & Approvals>()

/** Returns the grants, protections and proposals of a catalog. The first call adds them to it. */
export function approvalsOf(
  catalog: Catalog,
  { now = (): Now => nodeTime.now(), newId = secrets.newId } = {},
): AccessRights & Approvals {
  return known.getOrInsertComputed(catalog.registers, () => {
    const rights = createAccessRights(catalog, newId)
    return { ...rights, ...createApprovals(catalog, rights.grants, now) }
  })
}

/** Makes `approvalsOf` return those that the features of a node have created. */
export function rememberApprovals(catalog: Catalog, approvals: AccessRights & Approvals): void {
  known.set(catalog.registers, approvals)
}
