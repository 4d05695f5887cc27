import { FlagsError } from '../../base/errors.ts'
import { isObject } from '../../base/is-object.ts'
import { defaultEnvironment, toFlagPatch } from '../../evaluation/model/effective-settings.ts'
import { readOwnSettings } from '../../evaluation/model/environment-view.ts'
import { definitionProperties } from '../../evaluation/model/flag-properties.ts'
import type { EnvironmentSettings, Flag } from '../../evaluation/model/model.ts'
import { canonicalJson } from '../../evaluation/model/values/canonical-json.ts'

/** Properties that the server adds to a flag. Ignored in requests, as for whole flags. */
const addedByServer: ReadonlySet<string> = new Set([
  'version',
  'createdAt',
  'updatedAt',
  'updatedBy',
  'warnings',
  'environment',
])
/** Compared with the request elsewhere. */
const identity: ReadonlySet<string> = new Set(['key', 'namespace'])
/** Properties that all environments of a flag share. */
const shared: ReadonlySet<string> = new Set(definitionProperties)
/** Values that clear an inherited setting in one environment. */
const emptySettings: Readonly<Record<string, unknown>> = { overrides: {}, rules: [], prerequisites: [] }

/**
 * Returns the environment of a PUT, from the query or from a body that `GET …?environment=NAME` has returned. Returns
 * undefined for a whole flag. Throws MALFORMED if they differ.
 */
export function findViewedEnvironment(body: unknown, asked: string | undefined): string | undefined {
  const named = isObject(body) ? body.environment : undefined
  if (named !== undefined && asked !== undefined && named !== asked) {
    throw malformed('environment', `is ${JSON.stringify(named)}, but the query has "${asked}"`)
  }
  if (named !== undefined && typeof named !== 'string')
    throw malformed('environment', 'must be the name of an environment')
  return asked ?? named
}

/**
 * Returns a function that replaces the settings of one environment with those in `body`. `body` contains either the
 * overrides alone or the flag as seen in that environment. Missing settings, and settings equal to inherited ones, are
 * inherited. Throws MALFORMED.
 */
export function environmentReplaced(environment: string, body: unknown): (stored: Flag) => unknown {
  if (!isObject(body)) throw malformed('', 'must be an object with the settings of the environment')
  const isView = body.environment !== undefined
  return (stored) => {
    checkShared(stored, body)
    const own = readOwnSettings(stored.environments, environment) as Record<string, unknown>
    const inherited: Record<string, unknown> = { ...stored }
    const settings: Record<string, unknown> = {}
    for (const [name, value] of Object.entries(body)) {
      if (addedByServer.has(name) || identity.has(name) || shared.has(name)) continue
      const isInherited =
        environment !== defaultEnvironment && !(name in own) && canonicalJson(inherited[name]) === canonicalJson(value)
      if (!isInherited) settings[name] = value
    }
    // `enabled` and `switchSchedule` are inherited together.
    if ('enabled' in settings && body.switchSchedule !== undefined) settings.switchSchedule = body.switchSchedule
    if (isView && environment !== defaultEnvironment) {
      for (const [name, none] of Object.entries(emptySettings))
        if (inherited[name] !== undefined && !(name in body)) settings[name] = none
    }
    const named = Object.fromEntries(Object.entries(body).filter(([name]) => identity.has(name)))
    if (environment !== defaultEnvironment) {
      return {
        ...stored,
        ...named,
        environments: { ...stored.environments, [environment]: settings as EnvironmentSettings },
      }
    }
    const common = Object.entries(stored).filter(([name]) => shared.has(name) || identity.has(name))
    return { ...Object.fromEntries(common), ...named, environments: stored.environments, ...settings }
  }
}

/** Converts a merge patch of one environment to a patch of the flag. Throws MALFORMED. */
export function environmentPatch(environment: string | undefined, body: unknown): unknown {
  if (environment === undefined || environment === defaultEnvironment) return body
  if (!isObject(body)) throw malformed('', 'must be an object with the settings to change')
  const strange = Object.keys(body).find((name) => shared.has(name))
  if (strange !== undefined) throw sharedByAll(strange)
  return toFlagPatch(environment, body)
}

function checkShared(current: Flag, body: Record<string, unknown>): void {
  const stored: Record<string, unknown> = { ...current }
  for (const name of shared) {
    if (name in body && canonicalJson(body[name]) !== canonicalJson(stored[name])) throw sharedByAll(name)
  }
}

function sharedByAll(name: string): FlagsError {
  return malformed(name, 'is shared by all environments. Change it separately, without an environment')
}

function malformed(path: string, message: string): FlagsError {
  return new FlagsError('MALFORMED', `${path || 'The body'} ${message}. Nothing was stored.`, {
    faults: [{ path, message }],
  })
}
