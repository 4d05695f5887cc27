import { z } from 'zod'
import { webhookFormats } from './webhook-format.ts'
import { webhookEvents } from './webhooks.ts'

/** Answers about webhooks, only for the API document. */

const attemptShape = {
  at: z.string(),
  delivered: z.boolean(),
  answer: z.string().describe('The status of the response, or the reason why there was none'),
  nextAt: z.string().optional().describe('The time of the next attempt'),
}
const webhookShape = {
  id: z.string(),
  url: z.string(),
  events: z.array(z.enum(webhookEvents)),
  format: z.enum(webhookFormats).optional().describe('Missing at nodes of earlier releases'),
  namespaces: z.array(z.string()).optional(),
  environments: z.array(z.string()).optional(),
  createdAt: z.string(),
  createdBy: z.string(),
  disabledAt: z
    .string()
    .optional()
    .describe('The time at which the receiver returned 410. It gets no further messages'),
  lastDelivery: z.object(attemptShape).optional(),
}
export const webhooksResponse = () => z.object({ hooks: z.array(z.object(webhookShape)) })
export const madeWebhook = () =>
  z.object({ ...webhookShape, secret: z.string().describe('Signs the messages. No other response contains it') })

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

export type ListedWebhook = z.infer<ReturnType<typeof webhooksResponse>>['hooks'][number]
export type CreatedWebhook = z.infer<ReturnType<typeof madeWebhook>>
export type SendResponse = z.infer<ReturnType<typeof sendResponse>>
export type DeliveriesResponse = z.infer<ReturnType<typeof deliveriesResponse>>
