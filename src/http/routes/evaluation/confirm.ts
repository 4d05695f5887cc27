import { z } from 'zod'
import { evaluating } from '../../access/access.ts'
import type { ClientRoute } from '../../evaluation/client-route.ts'
import { scopeQuery } from '../../schemas.ts'

const confirmation = z.strictObject({ confirm: z.string().describe('The text of the event') })

/** Clients call this route in reply to a `confirm` event, once they have applied all earlier events. */
export const confirmRoute: ClientRoute<unknown, z.infer<typeof confirmation>> = {
  method: 'POST',
  url: '/stream',
  config: {
    access: evaluating,
    operation: {
      tag: 'Live updates',
      summary: 'Acknowledge changes received on a stream',
      example: { confirm: 'from-the-event' },
      responses: { 200: () => z.object({}) },
    },
  },
  schema: { querystring: scopeQuery, body: confirmation },
  allowsBrowsers: true,
  handle({ body }, { clients }) {
    clients.answer(body.confirm)
    return { json: '{}', headers: {} }
  },
}
