import { getEffectiveSettings } from '../../../src/evaluation/model/effective-settings.ts'
import { FlagsClient } from '../../../src/sdk/index.ts'
import { RemoteFlagsClient } from '../../../src/sdk/remote.ts'
import { contexts } from '../../support/generators/names.ts'
import type { Served } from '../state.ts'
import type { Transition } from '../transition.ts'
import { type Context, compare, type Subject } from './compare.ts'
import { vendorClients } from './vendor-clients.ts'

/** Checks that our clients and those of other servers get the values of the node, in one changed environment. */
export async function* checkClients({ world, after, differences, pick }: Transition): AsyncIterable<string> {
  const changed = pick(differences)
  if (!changed) return
  const { namespace, environment } = changed
  const flags = [...after.served.values()].filter(
    (one) => one.namespace === namespace && one.environment === environment,
  )
  const subject = { world, scope: { namespace, environment }, flags, pick }
  yield* localClient(subject, pick(['service', 'page'] as const) ?? 'page')
  yield* (pick([remoteClient, rememberingClient, ...vendorClients]) ?? remoteClient)(subject)
}

function optionsOf({ world, scope }: Subject, caller: 'service' | 'page') {
  return {
    urls: [world.url],
    apiKey: world.driver.secretOf(caller),
    ...scope,
    discover: false,
    reportMs: 0,
    fetch: withoutDate,
  }
}

/** Clients adopt the time in the header `Date`, which Node.js takes from the real clock. */
const withoutDate: typeof fetch = async (...request) => {
  const { body, status, headers } = await fetch(...request)
  return new Response(body, { status, headers: [...headers].filter(([name]) => name !== 'date') })
}

const isForPages = ({ flag }: Served) => flag.availableTo?.includes('page') ?? true

async function* localClient(subject: Subject, caller: 'service' | 'page'): AsyncIterable<string> {
  const client = await FlagsClient.connect(optionsOf(subject, caller))
  try {
    const flags = subject.flags.filter((served) => caller === 'service' || isForPages(served))
    const published = client.keys().filter((key) => !flags.some((served) => served.key === key))
    if (published.length > 0) yield `the key of a ${caller} receives other flags: ${published}`
    yield* compare(`FlagsClient of a ${caller}`, flags, ({ key }, context) => client.getValue(key, context))
  } finally {
    await client.close()
  }
}

async function* remoteClient(subject: Subject): AsyncIterable<string> {
  const context = subject.pick(contexts) as Context
  const client = await RemoteFlagsClient.connect({ ...optionsOf(subject, 'page'), context })
  try {
    yield* compare('RemoteFlagsClient', subject.flags.filter(isForPages), ({ key }) => client.getValue(key), [context])
  } finally {
    await client.close()
  }
}

/** A client that stores variations changes no value as long as the only rollout of a flag stays the same. */
async function* rememberingClient(subject: Subject): AsyncIterable<string> {
  const stored = new Map<string, string>()
  const assignments = { getItem: (name: string) => stored.get(name) ?? null, setItem: stored.set.bind(stored) }
  const client = await FlagsClient.connect({ ...optionsOf(subject, 'service'), assignments })
  const flags = subject.flags.filter(({ flag, environment }) => {
    const { rules = [], prerequisites = [] } = getEffectiveSettings(flag, environment).targeting
    return prerequisites.length === 0 && rules.every(({ serve }) => 'variation' in serve)
  })
  try {
    const valueFor = ({ key }: Served, context: Context) => client.getValue(key, context)
    yield* compare('FlagsClient with assignments', flags, valueFor, [...contexts, ...contexts])
  } finally {
    await client.close()
  }
}
