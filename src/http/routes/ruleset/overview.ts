import { z } from 'zod'
import { describeNextStep, describeSettings } from '../../../authoring/description/settings-text.ts'
import { joinWithAnd } from '../../../authoring/description/words.ts'
import { nodeTime } from '../../../base/node-time.ts'
import { forEachYielding } from '../../../base/pauses/yield-every.ts'
import { formatUtc } from '../../../base/text/format-utc.ts'
import type { Permissions } from '../../../catalog/audit-log/permissions.ts'
import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { listRunningRollouts } from '../../../evaluation/model/served.ts'
import { type CompanyStatus, searchResponse, statusResponse } from '../../../schemas/overview.ts'
import { overviewing, readingOverview } from '../../access/access.ts'
import { key } from '../../schemas.ts'
import type { HttpFeature, RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'
import { buildSearchText, searchCharactersMax } from './flags.ts'
import { listStops } from './stops.ts'

const foundMax = 50

const anyName = key.optional().describe('Default: all')
const statusQuery = z.strictObject({ namespace: anyName, environment: anyName })
const searchQuery = z.strictObject({
  namespace: anyName,
  text: z
    .string()
    .max(searchCharactersMax)
    .default('')
    .describe('Text to find in the key, name, description, owner or tags'),
})

/** Adds `GET /status` and `GET /search`, which cover all namespaces that the caller may read. */
export function overviewRoutes(
  app: App,
  { catalog: { ruleset }, features }: Pick<RouteServices, 'catalog' | 'features'>,
): void {
  const listNamespaces = (permissions: Permissions, asked: string | undefined) =>
    permissions.namespacesAsked(asked) ?? ruleset.namespaces()

  app.route({
    method: 'GET',
    url: '/status',
    config: {
      access: readingOverview,
      operation: {
        tag: 'Flags',
        summary: 'List running releases, upcoming changes and stopped flags',
        responses: { 200: statusResponse },
      },
    },
    schema: { querystring: statusQuery },
    async handler({ query, permissions }): Promise<CompanyStatus> {
      const status: CompanyStatus = {
        namespaces: [...listNamespaces(permissions, query.namespace)],
        releases: [],
        stops: [],
      }
      for (const namespace of status.namespaces) {
        const inNamespace = permissions.within(namespace)
        const asked = query.environment === undefined ? inNamespace.environments : [query.environment]
        await forEachYielding(
          ruleset.flags(namespace),
          (flag) => void status.releases.push(...listReleases(flag, asked, features)),
        )
        const stops = await listStops(ruleset, inNamespace, { ...query, namespace, held: true })
        status.stops.push(...stops.map((stop) => ({ namespace, ...stop })))
      }
      status.stops.sort((a, b) => b.at.localeCompare(a.at))
      return status
    },
  })

  app.route({
    method: 'GET',
    url: '/search',
    config: {
      access: overviewing,
      operation: { tag: 'Flags', summary: 'Find flags in all namespaces', responses: { 200: searchResponse } },
    },
    schema: { querystring: searchQuery },
    async handler({ query, permissions }) {
      const text = query.text.toLowerCase()
      const byRank: Flag[][] = [[], [], [], []]
      for (const namespace of listNamespaces(permissions, query.namespace))
        await forEachYielding(ruleset.flags(namespace), (flag) => void byRank[rankMatch(flag, text)]?.push(flag))
      const found = byRank.flat().slice(0, foundMax)
      return { flags: found.map(({ namespace, key, description }) => ({ namespace, key, description })) }
    },
  })
}

function listReleases(
  flag: Flag,
  asked: readonly string[] | undefined,
  features: readonly HttpFeature[],
): CompanyStatus['releases'] {
  const { namespace, key, environments = {} } = flag
  const nowMs = nodeTime.wallMs()
  return (asked ?? [defaultEnvironment, ...Object.keys(environments)]).flatMap((environment) => {
    const [running] = listRunningRollouts([flag], environment, nowMs)
    const step = describeNextStep(flag, environment, nowMs, (at) => formatUtc(at))
    if (!step && !running?.next && !running?.rollout.guards) return []
    const lacks = features.flatMap((feature) => feature.explainDelay?.(flag, environment, nowMs) ?? [])
    const next = step && lacks.length > 0 ? `${step}, still waiting for ${joinWithAnd(lacks)}` : step
    return { namespace, key, environment, now: describeSettings(flag, environment, nowMs), next }
  })
}

/** Returns -1 if the flag does not match. */
function rankMatch(flag: Flag, text: string): number {
  const own = flag.key.toLowerCase()
  return [own === text, own.startsWith(text), own.includes(text), buildSearchText(flag).includes(text)].indexOf(true)
}
