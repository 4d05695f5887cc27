import { z } from 'zod'
import { hookEvents } from './webhooks.ts'

/** Answers about webhooks, only for the API document. */

const attemptShape = {
  at: z.string(),
  delivered: z.boolean(),
  answer: z.string().describe('The status of the response, or the reason why there was none'),
  nextAt: z.string().optional().describe('The time of the next attempt'),
}
const hookShape = {
  id: z.string(),
  url: z.string(),
  events: z.array(z.enum(hookEvents)),
  createdAt: z.string(),
  createdBy: z.string(),
  disabledAt: z
    .string()
    .optional()
    .describe('The time at which the receiver returned 410. It gets no further messages'),
  lastDelivery: z.object(attemptShape).optional(),
}
export const hooksResponse = () => z.object({ hooks: z.array(z.object(hookShape)) })
export const madeHook = () =>
  z.object({ ...hookShape, secret: z.string().describe('Signs the messages. No other response contains it') })

export const sendResponse = () =>
  z.object({
    delivered: z.boolean().describe('True if the receiver responded with 2xx'),
    status: z.int().optional().describe('The status of the response'),
    reason: z.string().optional().describe('The reason for a missing response'),
  })

export const deliveriesResponse = () =>
  z.object({
    deliveries: z.array(
      z.object({
        id: z.string().describe('The header `webhook-id` is `msg_` and this id'),
        type: z.string(),
        key: z.string().optional().describe('The changed flag, segment or other resource'),
        ...attemptShape,
      }),
    ),
  })

export type ListedHook = z.infer<ReturnType<typeof hooksResponse>>['hooks'][number]
export type MadeHook = z.infer<ReturnType<typeof madeHook>>
export type SendResponse = z.infer<ReturnType<typeof sendResponse>>
export type DeliveriesResponse = z.infer<ReturnType<typeof deliveriesResponse>>
