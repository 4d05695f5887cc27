import { z } from 'zod'
import type { Impact } from '../authoring/impact/impact.ts'
import { instant } from './common.ts'

const place = { namespace: z.string(), key: z.string(), environment: z.string() }
const variation = z.string().nullable().describe('The variation, or null for the default in the code')

const change = z.object({
  ...place,
  audience: z.string().describe('Such as `everyone` or `users in segment beta`. Audiences can overlap'),
  except: z
    .array(z.object({ audience: z.string(), keeps: z.string().optional().describe('What they get before and after') }))
    .optional(),
  example: z.looseObject({}).describe('A context that gets this change'),
  exampleAt: instant.optional().describe('When it does, if that depends on the time of the week'),
  from: variation,
  to: variation,
  effect: z.enum(['gain', 'loss', 'change']).describe('A gain or loss is a change to or from the value true'),
  value: z.string().optional().describe('How the value differs'),
  share: z.number().describe('The part of the audience, from 0 to 1'),
  approximate: z.boolean().optional().describe('True if the share comes from a sample'),
  result: z.string().optional().describe('What the whole audience gets afterward, such as `50% on`'),
  at: instant.optional().describe('When the difference begins, unless that is now'),
  until: instant.optional(),
  canceled: z.boolean().optional().describe('True if it begins because a scheduled step no longer happens'),
})

const note = z.object({
  ...place,
  code: z.enum(['UNCHECKED', 'OFF', 'LATER_STEPS', 'RESTART', 'GUARDS', 'BROWSERS']),
  message: z.string(),
})

const wholeImpact: z.ZodType<Impact> = z
  .object({
    complete: z.boolean().describe('False if more users can be affected than `changes` says'),
    changes: z.array(change),
    notes: z.array(note).optional(),
    unlistedFlags: z.int().optional().describe('Affected flags whose changes do not all fit into the list'),
    uncheckedFlags: z.int().optional().describe('Flags that were not compared in every environment'),
  })
  .meta({ id: 'Impact' })

export const impact = wholeImpact.optional().describe('With `impact=true`: who gets a different result')
