import { createEndedSessions, type EndedSessions } from '../../features/sign-in/ended-sessions.ts'
import { createGrants, type Grants } from '../../features/sign-in/grants.ts'
import { type ApiKeys, type ApiKeysParts, createApiKeys } from './api-keys.ts'

/** All registers that decide who may do what. */
export interface AccessRights {
  readonly parts: { readonly keys: ApiKeys; readonly grants: Grants; readonly sessions: EndedSessions }
  /** Takes changed registers, and ignores those of other resources. */
  onChanged(registerKeys: readonly string[]): void
}

export function createAccessRights(parts: Omit<ApiKeysParts, 'listeners'>): AccessRights {
  const listeners = new Set<() => void>()
  const keys = createApiKeys({ ...parts, listeners })
  const grants = createGrants({ ...parts, newId: parts.secrets.newId })
  const sessions = createEndedSessions(parts)
  return {
    parts: { keys, grants, sessions },
    onChanged(registerKeys) {
      const areChanged = [keys, grants, sessions].map((one) => one.onChanged(registerKeys)).includes(true)
      if (areChanged) for (const listener of listeners) listener()
    },
  }
}
