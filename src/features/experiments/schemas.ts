import { z } from 'zod'

/** Response schemas for experiments and guards. Only used for the OpenAPI document. */

export const warnings = z.array(z.string()).describe('Data that is missing, with the cause')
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
const experimentReport = () =>
  z.object({
    key: z.string(),
    environment: z.string(),
    control: z.string(),
    subjects: z.int(),
    sampledOneIn: z.int().optional().describe('In a large experiment, the variations count one in this many subjects'),
    since: z.string().optional(),
    endedAt: z.string().optional().describe('Present if the experiment has ended, and these are its final results'),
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
  })
export const experimentResponse = () =>
  experimentReport().extend({
    warnings,
    earlier: z.array(experimentReport()).optional().describe('Final results of earlier experiments, newest first'),
  })

export type ExperimentResponse = z.infer<ReturnType<typeof experimentResponse>>
