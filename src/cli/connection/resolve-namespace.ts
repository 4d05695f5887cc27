import type { ApiResponse } from '../../schemas/responses.ts'
import { readAvailable } from './read-optional.ts'
import type { Session } from './session.ts'

/** For routes that would otherwise cover all namespaces. Without `-n`, a team's key works in its own namespace. */
export async function resolveNamespace({ api, namespace }: Session): Promise<string> {
  return namespace ?? (await readAvailable<ApiResponse<'whoAmI'>>(api, '/whoami', {}))?.impliedNamespace ?? 'default'
}
