import type { Catalog } from '../../catalog/ports.ts'
import { createEndedSessions, type EndedSessions } from './ended-sessions.ts'
import { createGrants, type Grants } from './grants.ts'

/** The replicated data that decides what people and CI jobs may do. */
export interface AccessRights extends Pick<Catalog, 'write'> {
  readonly grants: Grants
  readonly endedSessions: EndedSessions
}

export function createAccessRights(catalog: Catalog, newId: () => string): AccessRights {
  return { write: catalog.write, grants: createGrants(catalog, newId), endedSessions: createEndedSessions(catalog) }
}
