import { z } from 'zod'
import { flagPath } from '../api.ts'
import { changeCommand } from '../command-text.ts'
import type { PlannedWrite } from '../confirmation.ts'
import { defineWritingTool, environment, key, namespace, patch, reason, version } from '../tool.ts'

export const changeFlag = defineWritingTool({
  name: 'change_flag',
  title: 'Change a flag',
  description:
    'Applies a JSON merge patch to a flag in one environment, such as {"enabled": false}. Lists, such as rules, are replaced as a whole.',
  input: z.strictObject({ key, patch, namespace, environment, reason, version }),
  async plan({ key, patch, version, ...query }, api) {
    const flag = await api.request({
      method: 'GET',
      path: flagPath(key),
      query: { namespace: query.namespace },
    })
    return planChange({ key, patch, version: version ?? String(flag.version), query })
  },
})

interface Change {
  readonly key: string
  /** Default: names the changed environments. */
  readonly effect?: string
  readonly patch: object
  /** The version that the patch belongs to. */
  readonly version: string
  readonly query: NonNullable<PlannedWrite['request']['query']>
}

export function planChange({ key, effect = `Change ${key}`, patch, version, query }: Change): PlannedWrite {
  const request = { method: 'PATCH', path: flagPath(key), query, body: patch, ifMatch: version } as const
  return {
    flag: key,
    effect: `${effect} in ${listPatchedEnvironments(patch, query.environment).join(' and ')}`,
    request,
    command: changeCommand(key, request),
  }
}

/** Returns the environments that a patch changes. The settings of `default` apply wherever others are missing. */
function listPatchedEnvironments(patch: object, environment = 'default'): string[] {
  if (environment !== 'default') return [environment]
  const { environments, ...shared } = patch as { readonly environments?: object }
  const isShared = environments === undefined || Object.keys(shared).length > 0
  return [...(isShared ? ['all environments without own settings'] : []), ...Object.keys(environments ?? {})]
}
