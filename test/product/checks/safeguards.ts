import type { Flag } from '../../../src/evaluation/model/model.ts'
import { rolloutIn, runningIn, servedIn } from '../../../src/evaluation/model/served.ts'
import type { Transition } from '../transition.ts'

/** Checks that no step silently takes the guards from a running release. */
export function* checkSafeguards({ world, outcome, before, after }: Transition): Iterable<string> {
  const said = outcome.out + outcome.err
  const { currentKey, ruleset } = world.bed.catalog
  for (const [place, { flag, namespace, environment, key }] of before.served) {
    const [running] = runningIn([flag], environment, before.atMs)
    const next = ruleset.flag(namespace, currentKey(namespace, key))
    if (running?.rollout.guards && next && runsUnguarded(next, environment, after.atMs) && !said.includes('its guards'))
      yield `removes a guard without a warning: ${place}`
  }
}

function runsUnguarded(flag: Flag, environment: string, atMs: number): boolean {
  return servedIn(flag, environment, atMs).enabled && !rolloutIn(flag, environment)?.guards
}
