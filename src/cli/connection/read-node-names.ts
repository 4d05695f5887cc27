import type { ApiResponse } from '../../schemas/responses.ts'
import { readOptional } from './read-optional.ts'
import type { Session } from './session.ts'

/** Returns a function that names a node by its id. Nodes that have left the mesh keep their id. */
export async function readNodeNames(session: Session): Promise<(id: string) => string> {
  const { members = [] } = (await readOptional<ApiResponse<'mesh'>>(session, 'the names of the nodes', '/mesh')) ?? {}
  return (id) => members.find((member) => member.id === id)?.name ?? id
}
