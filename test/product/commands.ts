import fc from 'fast-check'
import { isInitialized } from '../../src/catalog/writes/declared-environments.ts'
import { commandLines, readingCommandLine, rulesetCommandLines } from '../support/generators/command-lines.ts'
import { furtherCommandLines } from '../support/generators/further-options.ts'
import { environments } from '../support/generators/names.ts'
import { overrideRequests, requests, rulesetRequests } from '../support/generators/requests.ts'
import type { CommandLine } from '../support/generators/steps.ts'
import { describeStep, type Generators, type Step } from '../support/generators/steps.ts'
import { checkClients } from './checks/clients.ts'
import { checkDormantSettings } from './checks/dormant.ts'
import { checkEffect } from './checks/effect.ts'
import { checkPast, checkSavedLog, checkUndo } from './checks/history.ts'
import { checkChats, checkNamedEnvironments, checkPrintable } from './checks/output.ts'
import { checkOtherWays, checkPreviews, previewsOf } from './checks/previews.ts'
import { checkReleaseShares } from './checks/releases.ts'
import { checkRestrictions, seesEnvironment } from './checks/restrictions.ts'
import { checkResult } from './checks/result.ts'
import { checkAlertsStay, checkGuardsStay, checkSdksKeepFlags } from './checks/safeguards.ts'
import { checkStops } from './checks/stops.ts'
import { firedGuard } from './fired-guard.ts'
import { differencesOf, writtenBetween } from './state.ts'
import type { Check, Transition } from './transition.ts'
import type { World } from './world.ts'

/** Receives what happens in a run. */
export interface Recorder {
  /** Records a step of a generator. */
  record(generator: string, step: string, isDone: boolean): void
  /** Throws to end the run. */
  report(violation: string): void
}

type Command = fc.AsyncCommand<Recorder, World>

/** They leave the flags as they are. */
const checks: readonly Check[] = [
  checkEffect,
  checkDormantSettings,
  checkResult,
  checkPreviews,
  checkOtherWays,
  checkNamedEnvironments,
  checkStops,
  checkGuardsStay,
  checkReleaseShares,
  checkAlertsStay,
  checkSdksKeepFlags,
  checkClients,
  checkRestrictions,
  checkPrintable,
  checkChats,
]

/** Returns a function that selects items in an order that depends only on the seed. */
function picker(seed: number): Transition['pick'] {
  let state = seed
  return (items) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
    return items[(state >>> 8) % items.length]
  }
}

/** The steps of one generator, each followed by all checks. */
function stepsCommand(generator: string, steps: readonly Step[], seed: number, isUndone: boolean): Command {
  return {
    check: () => true,
    toString: () => `\n${steps.map(describeStep).join('\n')}${isUndone ? '\nundo' : ''}`,
    async run(recorder, world) {
      const pick = picker(seed)
      for (const generated of steps) {
        const isLast = generated === steps.at(-1)
        const transition = await runStep(world, generated, pick)
        recorder.record(generator, describeStep(generated), transition.outcome.isDone)
        for (const check of isUndone && isLast ? [...checks, checkUndo] : checks)
          for await (const violation of check(transition)) recorder.report(violation)
      }
    },
  }
}

/** A guarded release starts, and errors make a guard stop a rollout, each followed by all checks. */
function guardCommand([step]: readonly Step[], action: string, seed: number): Command {
  const { argv } = step as CommandLine
  const guarded = [...argv, '--steps', '40', '100', '--guard', 'error', '--then', action]
  const release = stepsCommand('release', [{ ...(step as CommandLine), argv: guarded }], seed, false)
  return {
    check: () => true,
    toString: () => `${release}\na guard fires`,
    async run(recorder, world) {
      await release.run(recorder, world)
      const pick = picker(seed)
      const guard = firedGuard(world, pick)
      if (!guard) return
      const transition = await runStep(world, guard.step, pick, guard.run)
      recorder.record('guard', describeStep(guard.step), transition.outcome.isDone)
      for (const check of checks) for await (const violation of check(transition)) recorder.report(violation)
    },
  }
}

async function runStep(
  world: World,
  generated: Step,
  pick: Transition['pick'],
  run = world.driver.run,
): Promise<Transition> {
  world.wait(1_000)
  const step = withAllKeys(world, withEnvironmentOfKey(world, await world.driver.resolve(generated)))
  const untouched = world.observe()
  const previews = await previewsOf(world, step)
  const before = world.observe()
  if (writtenBetween(untouched, before).length > 0) throw new Error(`A preview has written: ${describeStep(generated)}`)
  const outcome = await run(step)
  await world.settle()
  const after = world.observe()
  world.past.push(after)
  return { world, step, outcome, previews, before, after, differences: differencesOf(before, after), pick }
}

/** After `init`, a key for one environment names it. */
function withEnvironmentOfKey({ bed: { catalog } }: World, step: Step): Step {
  const [only, ...others] = environments.filter((name) => seesEnvironment(step.caller, name))
  const isImplied = others.length === 0 && step.effect?.environment === 'default' && isInitialized(catalog.ruleset)
  return isImplied && only ? { ...step, effect: { ...step.effect, environment: only } } : step
}

/** After a rename, both keys name the same flag. */
function withAllKeys({ bed: { catalog } }: World, step: Step): Step {
  const { namespace, flags } = step.effect ?? {}
  if (namespace === undefined || !flags) return step
  const current = flags.map((key) => catalog.currentKey(namespace, key))
  const keys = catalog.ruleset.flags(namespace).map(({ key }) => key)
  const others = keys.filter((key) => current.includes(catalog.currentKey(namespace, key)))
  return { ...step, effect: { ...step.effect, flags: [...new Set([...flags, ...others])] } }
}

/** Time passes. Then an auditor asks for the past. */
function waitCommand(minutes: number, seed: number): Command {
  return {
    check: () => true,
    toString: () => `\nwait ${minutes} minutes`,
    async run(recorder, world) {
      const pick = picker(seed)
      world.wait(minutes * 60_000)
      recorder.record('wait', `wait ${minutes} minutes`, true)
      const then = pick(world.past)
      for (const check of [then ? checkPast(world, then, pick) : [], checkSavedLog(world, pick)])
        for await (const violation of check) recorder.report(violation)
    },
  }
}

const seed = fc.noShrink(fc.noBias(fc.nat()))

function commandsOf(generators: Generators): fc.Arbitrary<Command> {
  const isUndone = fc.constantFrom(false, false, false, true)
  return fc.oneof(
    ...Object.entries(generators).map(([name, steps]) =>
      fc.tuple(steps, seed, isUndone).map((drawn) => stepsCommand(name, ...drawn)),
    ),
  )
}

const plainRelease = (rulesetCommandLines.release as Generators[string]).filter(
  ([step]) => step?.caller === 'owner' && !(step as CommandLine).argv.includes('--steps'),
)

/** The longest wait exceeds the 90 days of the audit log. */
const minutes = fc.constantFrom(1, 1, 20, 20, 100, 3_000, 3_000, 150_000)

/** All commands of the model. Most of them change flags. */
export const command: fc.Arbitrary<Command> = fc.noBias(
  fc.oneof(
    { weight: 6, arbitrary: commandsOf({ ...rulesetRequests, ...rulesetCommandLines }) },
    { weight: 6, arbitrary: commandsOf({ ...requests, ...commandLines }) },
    { weight: 3, arbitrary: commandsOf(furtherCommandLines) },
    { weight: 1, arbitrary: commandsOf({ alert: requests['POST /alerts/{secret}'] as Generators[string] }) },
    { weight: 2, arbitrary: commandsOf(overrideRequests) },
    { weight: 1, arbitrary: commandsOf({ reading: readingCommandLine }) },
    {
      weight: 1,
      arbitrary: fc.tuple(plainRelease, fc.constantFrom('off', 'pause'), seed).map((drawn) => guardCommand(...drawn)),
    },
    { weight: 2, arbitrary: fc.tuple(minutes, seed).map((drawn) => waitCommand(...drawn)) },
  ),
)
