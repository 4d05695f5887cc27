import { z } from 'zod'

/** Answers about experiments and guards, only for the API document. */

const warnings = z.array(z.string()).describe('Data that is missing, with the cause')
const interval = { low: z.number(), high: z.number() }
const variationReport = z.object({
  variation: z.string(),
  subjects: z
    .int()
    .describe(
      'Subjects who got this variation first and would still get it. For large numbers, only those in the sample',
    ),
  outcomes: z.int().describe('Subjects with the event'),
  estimate: z.number().describe('The share of subjects with the event, or the average of their totals'),
  interval: z.object(interval).optional(),
  difference: z
    .object({ estimate: z.number(), p: z.number(), ...interval })
    .optional()
    .describe(
      'Difference to the control, with a 95 % confidence interval that stays valid if you check repeatedly. Absent with too few subjects',
    ),
  lift: z
    .object({ estimate: z.number(), ...interval })
    .optional()
    .describe('The difference relative to the control'),
  capped: z.int().optional(),
})
export const experimentResponse = () =>
  z.object({
    key: z.string(),
    environment: z.string(),
    control: z.string(),
    subjects: z.int(),
    since: z.string().optional(),
    events: z.array(
      z.object({
        name: z.string(),
        kind: z.string(),
        better: z.string(),
        cap: z.number().optional(),
        windowMs: z.int().optional(),
        variations: z.array(variationReport),
      }),
    ),
    sampleRatio: z.object({ p: z.number(), mismatch: z.boolean() }),
    switched: z.number().describe('The share of subjects who got several variations although no weight changed'),
    verdict: z.string().describe('A summary of the result'),
    warnings,
  })

const counted = z.object({ n: z.int(), x: z.int() }).describe('n: number of subjects; x: subjects with the event')
export const guardsResponse = () =>
  z.object({
    guards: z.array(
      z.looseObject({
        event: z.string(),
        against: z.string(),
        variation: z.string(),
        served: counted,
        control: counted,
        affected: z.int().describe('Subjects with the event that the evidence is based on'),
        evidence: z
          .number()
          .describe('The highest evidence so far that the variation is worse than allowed. 100 means odds of 100 to 1'),
        needed: z.number().describe('The evidence that triggers the guard'),
        enough: z.boolean().describe('True if there are enough subjects and events'),
        fires: z.boolean(),
      }),
    ),
    warnings,
  })

const guardedRollout = () =>
  guardsResponse().extend({
    key: z.string(),
    waiting: z
      .object({
        until: z.string().describe('The end of the interval of the present step'),
        users: z.int().describe('Users who have had the variation in the present step'),
        lacks: z.array(z.string()).describe('What else the next step waits for'),
      })
      .optional()
      .describe('Only while the rollout is on and has waiting steps'),
  })
export const allGuardsResponse = () => z.object({ rollouts: z.array(guardedRollout()) })

export const eventsResponse = () =>
  z.object({ events: z.array(z.string()).describe('The names that have arrived at any node, up to 500 of each') })

export type GuardedRollout = z.infer<ReturnType<typeof guardedRollout>>
export type EventsResponse = z.infer<ReturnType<typeof eventsResponse>>
export type ExperimentResponse = z.infer<ReturnType<typeof experimentResponse>>
export type GuardsResponse = z.infer<ReturnType<typeof guardsResponse>>
