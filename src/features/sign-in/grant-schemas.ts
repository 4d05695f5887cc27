import { z } from 'zod'
import { confinedToMax, keyNameCharactersMax } from '../../base/limits.ts'
import { roles } from '../../base/roles.ts'
import { key, line } from '../../http/schemas.ts'

const confinedTo = z.array(key).min(1).max(confinedToMax).optional()

export const newGrantBody = z.strictObject({
  claim: line.describe('What the identity provider states, such as groups, email or realm_access.roles'),
  value: line.describe('The value that people need; * stands for any characters'),
  issuer: z.url().max(keyNameCharactersMax).optional().describe('For CI jobs: the issuer of their tokens'),
  role: z.enum(roles),
  reviewed: z.literal(true).optional().describe('For CI jobs: changes of protected environments need no approval'),
  namespaces: confinedTo.describe('The only namespaces; all when left out'),
  environments: confinedTo.describe('The only environments; all when left out'),
})

export const grantResponse = () => newGrantBody.extend({ id: z.string(), createdAt: z.string(), createdBy: z.string() })
const listedGrant = () =>
  grantResponse().extend({
    own: z.literal(true).optional().describe('True if the caller is no administrator without it'),
  })
export const grantsResponse = () => z.object({ grants: z.array(listedGrant()) })

export const peopleResponse = () =>
  z.object({
    people: z.array(
      z.object({
        id: z.string(),
        name: z.string(),
        lastUsedAt: z.iso.datetime(),
        role: z.enum(roles).optional().describe('Absent if the access was removed'),
        grant: z.string().optional().describe('The id of the grant with this role'),
      }),
    ),
  })

export type GrantList = z.infer<ReturnType<typeof grantsResponse>>
export type ListedGrant = GrantList['grants'][number]
export type PeopleList = z.infer<ReturnType<typeof peopleResponse>>
