import type { ApiResponse } from '../../schemas/responses.ts'
import type { ApiClient } from './api-client.ts'
import { readOptional } from './read-optional.ts'

/** Returns a function that names a node by its id. Nodes that have left the mesh keep their id. */
export async function readNodeNames(api: ApiClient): Promise<(id: string) => string> {
  const { members = [] } = (await readOptional<ApiResponse<'mesh'>>(api, '/mesh')) ?? {}
  return (id) => members.find((member) => member.id === id)?.name ?? id
}
