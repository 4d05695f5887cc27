import { flagNotFound } from '../../base/errors.ts'
import { nodeTime } from '../../base/node-time.ts'
import { forEachYielding } from '../../base/pauses/yield-every.ts'
import { formatInstant } from '../../evaluation/compile/time/instant.ts'
import { rolloutIn } from '../../evaluation/model/served.ts'
import { explaining } from '../../http/access/access.ts'
import { warnOfEnvironment } from '../../http/evaluation/warnings.ts'
import { missing as notFound } from '../../http/openapi/operation.ts'
import { keyParams, scopeQuery } from '../../http/schemas.ts'
import type { App } from '../../http/types.ts'
import { guardsIn } from '../experiments/model/comparison.ts'
import type { ExperimentDeps } from '../experiments/routes.ts'
import type { RateHistory } from './model/rate-history.ts'
import type { WaitingRelease, WaitingReleases } from './model/waiting-releases.ts'
import type { GuardedRollout } from './schemas.ts'
import { allGuardsResponse, eventsResponse, guardsResponse } from './schemas.ts'

export type ReleaseDeps = ExperimentDeps & {
  readonly releases: Pick<WaitingReleases, 'find'>
  readonly rates: RateHistory
}

const guardsEnded = 'The rollout serves one variation and has no further step, so its guards have ended.'

/** Adds `GET /flags/:key/guards`, which returns how close the guards of a rollout are to stopping it. */
export function guardsRoute(
  app: App,
  { catalog: { ruleset }, tracker, comparisons, meter, releases, rates }: ReleaseDeps,
): void {
  app.route({
    method: 'GET',
    url: '/flags/:key/guards',
    config: {
      access: explaining,
      operation: {
        tag: 'Experiments',
        summary: "Read the status of a rollout's guards",
        errorResponses: notFound,
        responses: { 200: guardsResponse },
      },
    },
    schema: { params: keyParams, querystring: scopeQuery },
    async handler(request, reply) {
      const { namespace, environment } = request.query
      const flag = ruleset.flag(namespace, request.params.key)
      if (!flag) throw flagNotFound(request.params.key)
      const inForce = ruleset.environment(namespace, environment)
      warnOfEnvironment(reply, meter, request.query, inForce)
      const measured = request.permissions.measured(environment, inForce)
      const missing = await comparisons.missingOf(flag, measured)
      const own = missing.filter(({ kind }) => kind !== 'experiment')
      const nowMs = nodeTime.wallMs()
      const warnings = tracker.haveGuardsEnded(flag, measured, nowMs)
        ? [guardsEnded]
        : own.map(({ message }) => message)
      const curves = rates.curves(flag, measured, nowMs)
      const waiting = describeWaiting(releases.find(flag, measured, nowMs))
      return {
        guards: tracker.guards(flag, measured, nowMs),
        warnings,
        waiting,
        rates: curves.length > 0 ? curves : undefined,
      }
    },
  })
}

/** Adds `GET /guards`, which returns the guards of all rollouts in an environment. */
export function allGuardsRoute(app: App, { catalog: { ruleset }, tracker, comparisons, releases }: ReleaseDeps): void {
  app.route({
    method: 'GET',
    url: '/guards',
    config: {
      access: explaining,
      operation: { tag: 'Experiments', summary: 'List the guarded rollouts', responses: { 200: allGuardsResponse } },
    },
    schema: { querystring: scopeQuery },
    async handler({ query: { namespace, environment }, permissions }) {
      const measured = permissions.measured(environment, ruleset.environment(namespace, environment))
      const missing = (await comparisons.missing()).filter(
        (one) => one.kind === 'guards' && one.namespace === namespace && one.environment === measured,
      )
      const guarded = ruleset
        .flags(namespace)
        .filter((flag) => guardsIn(flag, measured).length > 0 || rolloutIn(flag, measured)?.waitingSteps)
      const rollouts: GuardedRollout[] = []
      await forEachYielding(guarded, (flag) => {
        const warnings = missing.filter(({ key }) => key === flag.key).map(({ message }) => message)
        const release = releases.find(flag, measured, nodeTime.wallMs())
        rollouts.push({
          key: flag.key,
          guards: tracker.guards(flag, measured, nodeTime.wallMs()).map((one) => ({ ...one })),
          warnings,
          waiting: describeWaiting(release),
        })
      })
      return { rollouts }
    },
  })
}

function describeWaiting(release: WaitingRelease | undefined): GuardedRollout['waiting'] {
  return release && { until: formatInstant(release.dueMs), users: release.users, lacks: [...release.lacks] }
}

/** Adds `GET /guards/events`, which returns the events that a guard can watch. */
export function eventsRoute(app: App, { tracker }: ReleaseDeps): void {
  app.route({
    method: 'GET',
    url: '/guards/events',
    config: {
      access: explaining,
      operation: {
        tag: 'Experiments',
        summary: 'List the events that applications report',
        responses: { 200: eventsResponse },
      },
    },
    schema: { querystring: scopeQuery },
    handler: ({ query: { namespace, environment } }) => ({ events: tracker.events(namespace, environment) }),
  })
}
