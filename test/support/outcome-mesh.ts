import { hash } from 'node:crypto'
import { runAtOnce } from '../../src/base/pauses/steps.ts'
import type { TrackedOutcome } from '../../src/counters/outcome-observer.ts'
import { parseFlag } from '../../src/evaluation/compile/check/parse.ts'
import { findAssignment } from '../../src/evaluation/compile/serve/split.ts'
import type { EvaluationContext } from '../../src/evaluation/model/model.ts'
import { splitFlag } from '../../src/evaluation/ruleset/registers.ts'
import { createRuleset } from '../../src/evaluation/ruleset/ruleset.ts'
import { OutcomeTracker } from '../../src/features/experiments/model/outcome-tracker.ts'
import { Samples } from '../../src/features/experiments/model/samples.ts'

export const startMs = Date.UTC(2026, 0, 1)
const scope = { namespace: 'default', environment: 'default' }
export const checkout = {
  key: 'new-checkout',
  enabled: true,
  fallthrough: {
    rollout: {
      weights: [
        { variation: 'on', weight: 5_000 },
        { variation: 'off', weight: 5_000 },
      ],
    },
  },
  experiment: {
    control: 'off',
    events: [
      { name: 'purchase', kind: 'conversion', better: 'up' },
      { name: 'revenue', kind: 'value', better: 'up', cap: 100 },
    ],
  },
}
export const sha256 = (text: string) => hash('sha256', text)

/** Creates nodes with the same ruleset. The test decides when they exchange registers. */
export function meshOf(nodes: number, document: object = checkout, digest = sha256) {
  const ruleset = createRuleset()
  const stamp = `${startMs.toString(16).padStart(12, '0')}00000000000000000001`
  const flag = parseFlag('default', document)
  ruleset.apply(splitFlag(flag, { birth: '', ended: '' }).map((write) => ({ ...write, stamp })))
  const compiled = ruleset.find('default', 'default', flag.key)!
  const all = Array.from({ length: nodes }, (_, index) => {
    const registers = new Map<string, Uint8Array | null>()
    const samples = new Samples({ run: `run-${index}`, read: (key) => registers.get(key) })
    const tracker = new OutcomeTracker(ruleset, samples, digest)
    return {
      samples,
      tracker,
      take: (key: string, value: Uint8Array | null) => {
        registers.set(key, value)
        samples.take(key, value)
      },
      serve: (context: EvaluationContext, nowMs = startMs) => {
        const evaluation = compiled.evaluate(context, nowMs)
        const assignment = findAssignment(evaluation, context, nowMs)
        if (assignment) tracker.served(compiled, assignment, nowMs)
        return evaluation.variation
      },
      track: (outcome: Partial<TrackedOutcome> & Pick<TrackedOutcome, 'event' | 'context'>, nowMs = startMs + 1_000) =>
        runAtOnce(tracker.track([{ ...scope, ...outcome }], nowMs))[0],
      report: (nowMs = startMs + 60_000) => tracker.experiment(ruleset.flag('default', flag.key)!, 'default', nowMs)!,
    }
  })
  const exchange = (wallMs = startMs + 2_000) => {
    const registers = all.flatMap(({ samples }) => samples.flush({ wallMs }))
    for (const { take } of all) for (const { key, value } of registers) take(key, value)
  }
  return { all, exchange, ruleset, compiled }
}
