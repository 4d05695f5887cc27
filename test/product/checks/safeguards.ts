import { findRenameTarget } from '../../../src/evaluation/model/former-key.ts'
import type { Flag } from '../../../src/evaluation/model/model.ts'
import { findDefaultRollout, listRunningRollouts, resolveDefaultResult } from '../../../src/evaluation/model/served.ts'
import { placeOf, type State, writtenBetween } from '../state.ts'
import type { Transition } from '../transition.ts'
import type { World } from '../world.ts'

/** Checks that no step silently takes the guards from a running release. */
export function* checkGuardsStay({ world, outcome, before, after }: Transition): Iterable<string> {
  const said = outcome.out + outcome.err
  const { currentKey, ruleset } = world.bed.catalog
  for (const [place, { flag, namespace, environment, key }] of before.served) {
    const [running] = listRunningRollouts([flag], environment, before.atMs)
    const next = ruleset.flag(namespace, currentKey(namespace, key))
    if (
      running?.rollout.guards &&
      next &&
      runsUnguarded(next, environment, after.atMs) &&
      !/its (event )?guards/.test(said)
    )
      yield `removes a guard without a warning: ${place}`
  }
}

function runsUnguarded(flag: Flag, environment: string, atMs: number): boolean {
  return resolveDefaultResult(flag, environment, atMs).enabled && !findDefaultRollout(flag, environment)?.guards
}

/** Checks that an alert reaches its flag while that exists under any key. */
export async function* checkAlertsStay({ world, before }: Transition): AsyncIterable<string> {
  const { keys } = (await world.send('GET /keys')).json as {
    keys: { alert?: { flag: string }; namespaces?: string[] }[]
  }
  const { ruleset } = world.bed.catalog
  for (const { alert, namespaces: [namespace = 'default'] = [] } of keys) {
    if (!alert || ruleset.flag(namespace, alert.flag)) continue
    const key = findRenameTarget(
      before.served.get(placeOf({ namespace, environment: 'default', key: alert.flag }))?.flag,
    )
    if (key !== undefined && ruleset.flag(namespace, key)) yield `disables an alert: ${alert.flag}`
  }
}

/** The flags that an SDK has received after the last step. */
const received = new WeakMap<World, { readonly state: State; readonly keys: readonly string[] }>()

/** Checks that no step silently takes a flag from an SDK of LaunchDarkly that polls in production. */
export async function* checkSdksKeepFlags({ world, outcome, before, after }: Transition): AsyncIterable<string> {
  const query = { namespace: 'shop', environment: 'production' }
  const { flags } = (await world.send('GET /ld/sdk/latest-all', { caller: 'service', query })).json as { flags: object }
  const last = received.get(world)
  received.set(world, { state: after, keys: Object.keys(flags) })
  const isRecent = last && before.atMs - last.state.atMs < 60_000 && writtenBetween(last.state, before).length === 0
  if (!isRecent || /LaunchDarkly/.test(outcome.out + outcome.err)) return
  const lost = last.keys.filter((key) => !(key in flags) && after.served.has(placeOf({ ...query, key })))
  if (lost.length > 0) yield `takes a flag from an SDK without a warning: ${lost}`
}
