import { z } from 'zod'
import { roles } from '../base/roles.ts'
import { alertActions, keyRoles } from '../catalog/access/api-keys.ts'
import { instant, warnings } from './common.ts'

/** Responses about API keys. */

const keyShape = {
  id: z.string(),
  name: z.string(),
  role: z.enum(keyRoles),
  alert: z
    .object({ flag: z.string(), action: z.enum(alertActions) })
    .optional()
    .describe('What an alert changes. Only for the role alert'),
  browser: z.boolean().optional(),
  namespaces: z.array(z.string()).optional(),
  environments: z.array(z.string()).optional(),
  rateLimit: z.int().optional(),
  reviewed: z.boolean().optional().describe('True if changes made with this key need no approval'),
  expiresAt: z.string().optional(),
  createdAt: instant,
  createdBy: z.string(),
}
const lastUsedAt = instant
  .optional()
  .describe('The last use at any node, which other nodes report after some minutes. Absent if more than 90 days ago')
export const keys = z.object({ keys: z.array(z.object({ ...keyShape, lastUsedAt })) })
export const whoAmI = z.object({
  keyed: z.boolean().describe('True if this node requires API keys'),
  id: z.string(),
  name: z.string(),
  role: z.enum(roles),
  namespaces: z
    .array(z.string())
    .describe('The namespaces that the key can access. For an unrestricted key, all that contain flags or segments'),
  impliedNamespace: z.string().optional().describe('The namespace of requests that do not name one'),
  environments: z
    .array(z.string())
    .optional()
    .describe('The environments that the key can access. Absent for an unrestricted key'),
  grants: z
    .array(
      z.object({
        role: z.enum(roles),
        namespaces: z.array(z.string()).optional(),
        environments: z.array(z.string()).optional(),
        reviewed: z.boolean().optional(),
      }),
    )
    .optional()
    .describe('Only if several grants match. They add up, and `role` is the highest'),
  expiresAt: z.string().optional(),
})
export const madeKey = z.object({
  ...keyShape,
  secret: z.string().describe('The API key. No other response contains it'),
  warnings,
})
