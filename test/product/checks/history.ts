import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { defaultLogMs } from '../../../src/catalog/audit-log/rules-retention.ts'
import type { RulesetDocument } from '../../../src/catalog/ports.ts'
import { splitFlag, splitSegment } from '../../../src/evaluation/ruleset/registers.ts'
import { createRuleset } from '../../../src/evaluation/ruleset/ruleset.ts'
import { contexts } from '../../support/generators/names.ts'
import { differencesOf, placeOf, type State, stateOf, writtenBetween } from '../state.ts'
import type { Transition } from '../transition.ts'
import { settler, type World } from '../world.ts'

/** Checks that an undo of the step restores all evaluations. It cannot end a stop that holds. */
export async function* checkUndo({ world, step, before, after }: Transition): AsyncIterable<string> {
  if (writtenBetween(before, after).length === 0) return
  const { entries } = world.bed.catalog.log.query({ fromMs: after.atMs, limit: 100 })
  const hasNewEnvironment = entries.some(({ kind, change }) => kind === 'environment' && change === 'created')
  const writes = entries
    .filter(({ kind, actor }) => (kind === 'flag' || kind === 'segment') && actor.id !== settler.id)
    .map(({ version }) => version)
  world.wait(1_000)
  for (const version of new Set(writes)) {
    const undone = await world.send('POST /undo', { query: { emergency: 'true', reason: 'undo' }, body: { version } })
    if (hasNewEnvironment) {
      if (undone.isDone) yield 'undoes the switches of a new environment, which stays'
      return
    }
    // The comparison below accepts this only after an emergency.
    if (!undone.isDone && !undone.out.includes('would override a switch-off'))
      return yield `cannot be undone: ${undone.out}`
  }
  await world.settle()
  const { ruleset } = world.bed.catalog
  for (const { kind, namespace, key, before: replaced } of entries)
    if (
      kind === 'environment' &&
      replaced !== null &&
      writes.length > 0 &&
      !ruleset.startingOff(namespace).includes(key)
    )
      yield `is not undone: flags no longer start off in ${key}`
  const left = differencesOf(before, world.observe(before.atMs))
  const isHeld = ({ namespace }: { readonly namespace: string }) =>
    step.effect?.holds || world.heldPercentages.values().some((place) => place.startsWith(namespace))
  const unexplained = left.filter((one) => !isHeld(one))
  if (unexplained.length > 0)
    yield `is not undone: ${unexplained.map(placeOf)} ${JSON.stringify([unexplained[0]?.before?.flag, unexplained[0]?.after?.flag])}`
}

/** Checks that an export and evaluations as of an earlier time return what was served, within the time of the log. */
export async function* checkPast(world: World, then: State, pick: Transition['pick']): AsyncIterable<string> {
  const at = new Date(then.atMs).toISOString()
  const mayBeUnknown = then.atMs < Date.now() - defaultLogMs
  const exported = await world.send('GET /export', { query: { at } })
  if (exported.isDone) {
    const differing = differencesOf(then, stateOf(rulesetOf(exported.json as RulesetDocument), then.atMs))
    if (differing.length > 0) yield `export --at differs from what was served: ${at} ${differing.map(placeOf)}`
  } else if (!mayBeUnknown || exported.status !== 404) yield `export --at fails: ${at} ${exported.out}`

  const served = pick([...then.served.values()])
  if (!served) return
  const { namespace, environment, key } = served
  const body = { requests: contexts.map((context) => ({ flagKey: key, context })) }
  const { json, err } = await world.send('POST /evaluate/batch', { query: { namespace, environment, at }, body })
  // The node knows nothing of an environment that was deleted before its log begins, and warns of this.
  const isDeleted = world.bed.catalog.ruleset.environment(namespace, environment) !== environment
  if (isDeleted && err.includes('environments that were deleted before are missing')) return
  const { results } = json as { readonly results: readonly { readonly value?: unknown; readonly code?: string }[] }
  const wrong = results.find(
    ({ value, code }, i) =>
      (value ?? undefined) !== served.evaluations[i]?.value && !(mayBeUnknown && code === 'NOT_FOUND'),
  )
  if (wrong) yield `why --at differs from what was served: ${at} ${placeOf(served)} ${JSON.stringify(wrong)}`
}

function rulesetOf({ flags, segments }: RulesetDocument) {
  const ruleset = createRuleset()
  const life = { birth: '', ended: '' }
  const registers = [
    ...flags.flatMap((one) => splitFlag(one, life)),
    ...segments.flatMap((one) => splitSegment(one, life)),
  ]
  ruleset.apply(registers.map((register) => ({ ...register, stamp: '1'.padStart(32, '0') })))
  return ruleset
}

/** Checks that `audit verify` accepts a saved log, and rejects it without any one of its lines. */
export async function* checkSavedLog(world: World, pick: Transition['pick']): AsyncIterable<string> {
  const lines = (await world.send('GET /audit/export')).out.split('\n').slice(0, -1)
  if (lines.length < 2) return
  const file = join(world.folder, 'log.jsonl')
  const verify = (kept: readonly string[]) => {
    writeFileSync(file, `${kept.join('\n')}\n`)
    return world.driver.run({ caller: 'owner', argv: ['audit', 'verify', file] })
  }
  const whole = await verify(lines)
  if (!whole.isDone) yield `audit verify rejects a complete log: ${whole.err}`
  const removed = pick(lines)
  if ((await verify(lines.filter((line) => line !== removed))).isDone)
    yield `audit verify accepts a log without a line: ${lines.indexOf(removed as string) + 1} of ${lines.length}`
}
