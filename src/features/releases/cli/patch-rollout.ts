import { RejectedError } from '../../../cli/command-error.ts'
import { buildApiPath } from '../../../cli/connection/api-client.ts'
import { readAvailable } from '../../../cli/connection/read-optional.ts'
import type { Session } from '../../../cli/connection/session.ts'
import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import type { ApiResponse } from '../../../schemas/responses.ts'

/** A flag as a command has read it, and the environment that the command changes. */
export interface RolloutPlace {
  readonly flag: Flag
  readonly environment: string
}

/**
 * Returns the query for a patch of a whole flag, which names each environment itself, except for `default`. Only a
 * mesh with `init` needs that name, with which the response omits the other environments.
 */
export async function scopeOfPatch({ api, namespace }: Session, environment: string) {
  if (environment !== defaultEnvironment) return { namespace }
  const known = await readAvailable<ApiResponse<'environments'>>(api, '/environments', { namespace })
  return { namespace, environment: known?.environments.some(({ shared }) => shared) ? environment : undefined }
}

/** Writes a patch of a whole flag, unless the flag has changed since the command read it. */
export async function patchRollout(
  session: Session,
  { flag, environment }: RolloutPlace,
  patch: object,
  reason?: string,
): Promise<Flag> {
  const query = { ...(await scopeOfPatch(session, environment)), reason }
  const path = buildApiPath('flags', flag.key)
  return (await sendPatch(patch, (body) =>
    session.api.request({ method: 'PATCH', path, query, ifMatch: flag.version, body }),
  )) as Flag
}

/** Nodes up to 0.5.0 reject the plan of a release, but run its schedule without it. */
export async function sendPatch(patch: object, send: (body: string) => Promise<unknown>): Promise<unknown> {
  try {
    return await send(JSON.stringify(patch))
  } catch (error) {
    if (!(error instanceof RejectedError && error.faults.some(({ path }) => path.endsWith('rollout.release'))))
      throw error
    return send(JSON.stringify(patch, (name, value) => (name === 'release' && value?.percentages ? undefined : value)))
  }
}
