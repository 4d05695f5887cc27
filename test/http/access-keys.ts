import type { NewApiKey } from '../../src/catalog/access/api-keys.ts'
import type { HttpSettings } from '../../src/http/transport/limits.ts'
import { writeAs } from '../support/write-as.ts'
import { createTestbed, type ListeningTestbed, type ReceivedResponse, startTestbed, type Testbed } from './testbed.ts'

export const adminKey = 'an-admin-key-for-tests'

export interface GuardedTestbed extends Testbed {
  /** Creates an API key and returns its secret. */
  makeKey(key: Partial<NewApiKey>): Promise<string>
  /** Sends a request with an API key, by default the admin key. */
  as(secret: string, ...request: Parameters<Testbed['send']>): Promise<ReceivedResponse>
}

/** Creates the HTTP API with API keys enabled. */
export async function createGuardedTestbed(...args: Parameters<typeof createTestbed>): Promise<GuardedTestbed> {
  const [settings, more] = args
  return withKeys(await createTestbed({ adminKey, ...settings }, more))
}

/** Like `createGuardedTestbed`, with an open port. */
export async function startGuardedTestbed(settings?: HttpSettings): Promise<GuardedTestbed & ListeningTestbed> {
  return withKeys(await startTestbed({ adminKey, ...settings }))
}

export function withKeys<Bed extends Testbed>(bed: Bed): Bed & GuardedTestbed {
  return {
    ...bed,
    async makeKey(key) {
      const actor = { id: 'admin', name: 'admin', from: 'test' }
      return (await bed.catalog.keys.create({ name: 'test', role: 'read', ...key }, writeAs(actor))).secret
    },
    as: (secret, method, url, body, headers) => bed.send(method, url, body, { ...headers, 'x-api-key': secret }),
  }
}
