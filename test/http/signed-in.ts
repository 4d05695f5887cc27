import { createSecretKey, randomBytes } from 'node:crypto'
import type { CatalogCore } from '../../src/catalog/catalog.ts'
import { createSessions } from '../../src/features/sign-in/sessions.ts'
import { createSeals } from '../../src/http/access/seals.ts'
import type { HttpSettings } from '../../src/http/transport/limits.ts'
import { approvalsOf } from '../features/approvals/approvals-of.ts'
import { writeAs } from '../support/write-as.ts'
import { adminKey, type GuardedTestbed, withKeys } from './access-keys.ts'
import { createTestbed } from './testbed.ts'

/** Settings of a node with sign-in. No provider is running, because sessions need none. */
export const signIn = {
  issuer: 'http://127.0.0.1:1',
  client: 'flags',
  secret: 'a-client-secret',
  url: 'https://flags.example',
  scope: 'openid',
  hours: 8,
}
/** Without it, nodes would derive a key slowly from the admin key. */
export const signInMeshKeyring = [createSecretKey(randomBytes(32))]

/** Returns a function that creates the session of a person, or of a CI job if `issuer` is set. */
export function sessionsOf(catalog: CatalogCore) {
  const context = `${signIn.issuer} ${signIn.client}`
  const sessions = createSessions(
    approvalsOf(catalog),
    createSeals({ meshKeyring: signInMeshKeyring, adminKey, context }),
  )
  return (name: string, groups: readonly string[] = ['staff'], issuer?: string): string => {
    const now = Date.now()
    const session = { name, claims: { groups }, provenMs: now, untilMs: now + 3_600_000 }
    return sessions.issueToken(
      issuer === undefined ? { ...session, id: `person:${name}` } : { ...session, id: `job:${name}`, issuer },
    )
  }
}

export interface PeopleTestbed extends GuardedTestbed {
  readonly session: ReturnType<typeof sessionsOf>
}

const peopleSettings = Object.freeze({ adminKey, signIn, meshKeyring: signInMeshKeyring })

/** Creates a node that gives the group `staff` the role `write`, and `admins` the role `admin`. */
export async function createPeopleTestbed(settings?: HttpSettings): Promise<PeopleTestbed> {
  const bed = withKeys(await createTestbed(settings ? { ...peopleSettings, ...settings } : peopleSettings))
  const actor = { id: 'admin', name: 'admin', from: 'test' }
  await approvalsOf(bed.catalog).grants.create({ claim: 'groups', value: 'staff', role: 'write' }, writeAs(actor))
  await approvalsOf(bed.catalog).grants.create({ claim: 'groups', value: 'admins', role: 'admin' }, writeAs(actor))
  return { ...bed, session: sessionsOf(bed.catalog) }
}
