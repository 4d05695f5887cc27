import type { ApiResponse } from '../../schemas/responses.ts'
import { get } from '../api/client.ts'
import { declared, namespace } from './scope.ts'

/** Reads the declared environments. After a failure, the node still enforces them. */
export async function loadDeclared(): Promise<void> {
  const found = await get<ApiResponse<'environments'>>('/environments', { namespace: namespace.peek() }).catch(
    () => undefined,
  )
  const names = found?.environments.flatMap(({ name, shared, startsOff }) => (shared && startsOff ? name : []))
  if (names && names.join() !== declared.peek().join()) declared.value = names
}
