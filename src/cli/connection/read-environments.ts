import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { areSimilar } from '../../evaluation/model/values/similar-names.ts'
import type { ApiResponse } from '../../schemas/responses.ts'
import { RejectedError } from '../command-error.ts'
import { readAvailable, readOptional } from './read-optional.ts'
import { readPages } from './read-pages.ts'
import type { Session } from './session.ts'

/** Returns the names of all environments, `default` first. */
export async function readEnvironmentNames(session: Session): Promise<readonly string[]> {
  return (await readEnvironments(session)).map(({ name }) => name)
}

/** Names the environment that the user probably means, or else all of them. */
export function unknownEnvironmentText(environment: string, names: readonly string[]): string {
  const similar = names.find((name) => areSimilar(name, environment))
  const advice = similar === undefined ? `Choose one of ${names.join(', ')}.` : `Did you mean ${similar}?`
  return `There is no environment ${environment}. ${advice}`
}

/** Warns of a misspelled filter, whose result would look like that of a quiet environment. */
export async function warnOfUnknownEnvironment(session: Session, environment: string): Promise<void> {
  const query = { namespace: session.namespace }
  const found = await readOptional<ApiResponse<'environments'>>(session, 'the environments', '/environments', query)
  const names = found?.environments.map(({ name }) => name)
  if (names && !names.includes(environment)) session.warn(unknownEnvironmentText(environment, names))
}

export async function readEnvironments({
  api,
  namespace,
}: Session): Promise<ApiResponse<'environments'>['environments']> {
  try {
    const response = await api.request({ method: 'GET', path: '/environments', query: { namespace } })
    return (response as ApiResponse<'environments'>).environments
  } catch (error) {
    if (!(error instanceof RejectedError && error.status === 404)) throw error
    // Nodes of 0.3.0 and earlier have no such route. Their environments exist only in the settings of flags.
    const flags = await readPages<Flag>(api, 'flags', { namespace })
    const names = new Set(flags.flatMap(({ environments = {} }) => Object.keys(environments)))
    return [defaultEnvironment, ...[...names].sort()].map((name) => ({ name, startsOff: false }))
  }
}

/** Returns none before `init`, and for keys that cannot read them. */
export async function readDeclaredEnvironments({ api, namespace }: Session): Promise<readonly string[]> {
  const found = await readAvailable<ApiResponse<'environments'>>(api, '/environments', { namespace })
  return found?.environments.flatMap(({ name, shared, startsOff }) => (shared && startsOff ? name : [])) ?? []
}

/** Returns the environment of the session, or else that of its key. */
export async function resolveEvaluationEnvironment({ api, environment }: Session): Promise<string> {
  if (environment !== undefined) return environment
  const { environments = [] } = (await readAvailable<{ environments?: readonly string[] }>(api, '/whoami', {})) ?? {}
  return environments.length === 1 ? (environments[0] as string) : defaultEnvironment
}

/** After `init`, an answer for `default` is rarely what the user meant. */
export async function warnOfImpliedDefault(session: Session): Promise<void> {
  const declared = session.environment === undefined ? await readDeclaredEnvironments(session) : []
  if (declared.length > 0 && (await resolveEvaluationEnvironment(session)) === defaultEnvironment)
    session.warn(`this is the answer for default. Add -e for ${declared.join(' or ')}`)
}
