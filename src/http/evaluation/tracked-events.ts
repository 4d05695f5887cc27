import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import type { InputIssue } from '../../base/errors.ts'
import { keyCharactersMax } from '../../base/limits.ts'
import { nodeTime } from '../../base/node-time.ts'
import { forEachYielding, yieldEvery } from '../../base/pauses/yield-every.ts'
import type { Scope } from '../../base/scope.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { EvaluationMeter } from '../../counters/metering/evaluation-meter.ts'
import { mayCount, mayReport } from '../../counters/metering/page-subjects.ts'
import type { OutcomeObserver, Tracked, TrackedOutcome, Trust } from '../../counters/outcome-observer.ts'
import { describeSender } from '../access/sender.ts'
import type { EventSink } from '../ports.ts'
import { context } from '../schemas.ts'
import { toFlagsError } from '../server/problem.ts'
import { parseOrThrow } from '../server/zod-validator.ts'
import { checkContext } from './context.ts'
import { WorkBudget } from './work-budget.ts'

const name = z.string().min(1).max(256)

/** A user event as a client reports it. */
export const trackedEvent = z.strictObject({
  event: name.describe('The name of the event in experiments'),
  context,
  value: z.number().min(-1e15).max(1e15).optional().describe('The amount, for `value` metrics'),
  at: z.iso
    .datetime({ offset: true })
    .optional()
    .describe('The time of the event. The node ignores it and uses the time of the request, because clocks differ'),
  exposure: z
    .strictObject({ flag: z.string().min(1).max(keyCharactersMax), variation: name })
    .optional()
    .describe('The served variation, from clients that evaluate locally'),
})
export type TrackedEvent = z.infer<typeof trackedEvent>

/** An outcome without its scope, which comes from the request. */
export type SentOutcome = Omit<TrackedOutcome, 'namespace' | 'environment'>

export interface OutcomeDeps {
  readonly catalog: Pick<Catalog, 'ruleset'>
  readonly events?: EventSink | undefined
  readonly meter: Pick<EvaluationMeter, 'weighSubject'>
  readonly outcomes: OutcomeObserver
}

/**
 * Validates a request's outcomes and returns a function that counts them. Throws LIMIT_EXCEEDED before counting any,
 * because clients retry a rejected batch in smaller parts.
 */
export function prepareOutcomes(
  { catalog, outcomes, events, meter }: OutcomeDeps,
  request: FastifyRequest,
  { namespace, environment }: Scope,
  sent: readonly SentOutcome[],
): () => Promise<Record<Tracked, number>> {
  const tracked = sent.map((event) => ({ ...event, namespace, environment, service: request.caller?.name }))
  const { trust } = describeSender(request)
  const isCounted = mayCount(trust, catalog.ruleset.environment(namespace, environment))
  const work = new WorkBudget(request)
  for (const outcome of tracked) work.spendSteps(outcomes.countSteps(outcome))
  return async () => {
    const counts: Record<Tracked, number> = { taken: 0, unknownEvent: 0, notSplit: 0 }
    const nowMs = nodeTime.wallMs()
    const batch: (TrackedOutcome & Trust)[] = []
    await forEachYielding(tracked, (outcome) => {
      const { event, context, value } = outcome
      if (isCounted && mayReport(trust, event))
        batch.push({ ...outcome, ...meter.weighSubject({ trust, context, nowMs }) })
      else counts.unknownEvent++
      events?.tracked({ ...outcome, value, subject: context.targetingKey, nowMs })
    })
    for (const result of await yieldEvery(outcomes.track(batch, nowMs))) counts[result]++
    return counts
  }
}

/**
 * Parses one event of a batch. For a malformed one, adds the reason to `errors` and returns undefined. The other events
 * still count.
 */
export function readEvent(event: unknown, index: number, errors: InputIssue[] = []): TrackedEvent | undefined {
  try {
    const read = parseOrThrow(trackedEvent, event)
    checkContext(read.context)
    return read
  } catch (error) {
    const { faults = [], message } = toFlagsError(error)
    const found = faults.length > 0 ? faults : [{ path: '', message }]
    errors.push(...found.map((issue) => ({ ...issue, path: `events[${index}].${issue.path}` })))
    return undefined
  }
}
