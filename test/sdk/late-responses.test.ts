import fc from 'fast-check'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { ClientOptions, FlagsClient } from '../../src/sdk/index.ts'
import { RemoteFlagsClient } from '../../src/sdk/remote.ts'
import { connect, type ListeningTestbed, startTestbed, until } from './testbed.ts'

const context = { targetingKey: 'ann' }
/** No event has room for a flag with this rule, so clients must load it. */
const large = {
  rules: [{ if: { attribute: 'city', op: 'in', values: ['x'.repeat(3_000)] }, serve: { variation: 'off' } }],
}

/** A load balancer without affinity. Streams come from `bed`, and other responses can be late or from another node. */
function createBalancer(bed: ListeningTestbed, namespace = 'default') {
  let lagging: ReadonlyMap<string, Response> | undefined
  let held: PromiseWithResolvers<void> | undefined
  let loads = 0
  const balanced: typeof fetch = async (url, init) => {
    const { pathname } = new URL(String(url))
    if (pathname === '/stream') return fetch(url, init)
    const response = lagging?.get(pathname)?.clone() ?? (await fetch(url, init))
    loads++
    await held?.promise
    return response
  }
  async function copyOf(path: string, body?: object): Promise<readonly [string, Response]> {
    const { text, headers } = await bed.send(body ? 'POST' : 'GET', `${path}?namespace=${namespace}`, body)
    return [path, new Response(text, { headers: { etag: String(headers.etag), 'flags-peers': 'agree' } })]
  }
  return {
    options: { urls: [bed.url], fetch: balanced, namespace, reportMs: 0, timeoutMs: 60_000 },
    loads: () => loads,
    /** Loads return the current flags until `catchUp`. */
    async lag() {
      lagging = new Map([await copyOf('/ruleset'), await copyOf('/ofrep/v1/evaluate/flags', { context })])
    },
    catchUp() {
      lagging = undefined
    },
    /** Responses wait until `release`. */
    hold() {
      held ??= Promise.withResolvers()
    },
    release() {
      held?.resolve()
      held = undefined
    },
    async put(key: string, flag: object) {
      const { status, text } = await bed.send('PUT', `/flags/${key}?namespace=${namespace}`, flag)
      expect(status, text).toBeLessThan(300)
    },
  }
}

async function connectRemote({ bootstrap: _, ...options }: ClientOptions): Promise<RemoteFlagsClient> {
  const client = await RemoteFlagsClient.connect({ context, ...options })
  onTestFinished(() => client.close())
  return client
}

type Step =
  | { readonly put: string; readonly enabled: boolean; readonly isLarge: boolean }
  | { readonly remove: string }
  | 'lag'
  | 'catchUp'
  | 'hold'
  | 'release'
  | 'refresh'

const key = fc.constantFrom('a', 'b', 'c')
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 3, arbitrary: fc.record({ put: key, enabled: fc.boolean(), isLarge: fc.boolean() }) },
  fc.record({ remove: key }),
  { weight: 4, arbitrary: fc.constantFrom('lag', 'catchUp', 'hold', 'release', 'refresh') },
)

describe.each([
  ['FlagsClient', connect],
  ['RemoteFlagsClient', connectRemote],
] as const)('%s', (_, start) => {
  const valuesOf = (client: FlagsClient | RemoteFlagsClient) =>
    Object.fromEntries(client.keys().map((one) => [one, client.isEnabled(one, context)]))

  test('gets a switch-off that its stream has announced before the other nodes had it', async () => {
    const balancer = createBalancer(await startTestbed())
    await balancer.put('pay', { enabled: true, ...large })
    const client = await start(balancer.options)
    await balancer.lag()
    const loads = balancer.loads()
    await balancer.put('pay', { enabled: false, ...large })
    await until(() => balancer.loads() > loads)
    balancer.catchUp()
    await expect.poll(() => valuesOf(client)).toEqual({ pay: false })
  })

  test('ends with the flags of its stream, whichever responses are late or come from a node that lags', async () => {
    const bed = await startTestbed()
    async function run(steps: readonly Step[], index: number): Promise<void> {
      const namespace = `run-${index}`
      const balancer = createBalancer(bed, namespace)
      const expected: Record<string, boolean> = { first: true }
      await balancer.put('first', { enabled: true })
      const client = await start(balancer.options)
      const refreshes: Promise<void>[] = []
      for (const one of steps) {
        if (one === 'refresh') refreshes.push(client.refresh())
        else if (typeof one === 'string') await balancer[one]()
        else if ('put' in one) {
          await balancer.put(one.put, { enabled: one.enabled, ...(one.isLarge && large) })
          expected[one.put] = one.enabled
        } else {
          await bed.send('DELETE', `/flags/${one.remove}?namespace=${namespace}`)
          delete expected[one.remove]
        }
        // Events and responses can arrive during this request.
        await (await fetch(`${bed.url}/health`)).text()
      }
      balancer.catchUp()
      balancer.release()
      await Promise.all(refreshes)
      await expect.poll(() => valuesOf(client), { message: JSON.stringify(steps) }).toEqual(expected)
    }
    // The runs are concurrent, because each can wait for seconds.
    await Promise.all(fc.sample(fc.array(step, { minLength: 4, maxLength: 12 }), { numRuns: 20 }).map(run))
  })
})

test('a late response does not undo a switch-off, not even for a moment', async () => {
  const bed = await startTestbed()
  const { options, put, hold, release, loads } = createBalancer(bed)
  await put('pay', { enabled: true })
  await put('other', { enabled: true })
  let hasEvent = false
  // A node that does not know the root of the client sends all flags.
  const forgetful: typeof fetch = async (url, init) => {
    if (!String(url).includes('/stream')) return options.fetch(String(url).replace(/since=\w+/, 'since=unknown'))
    const { body, headers } = await fetch(url, init)
    const watcher = new TransformStream<Uint8Array, Uint8Array>({
      transform(chunk, controller) {
        hasEvent ||= Buffer.from(chunk).includes('"pay"')
        controller.enqueue(chunk)
      },
    })
    return new Response(body?.pipeThrough(watcher), { headers })
  }
  const client = await connect({ ...options, fetch: forgetful })
  await put('other', { enabled: false })
  await until(() => !client.isEnabled('other', context))
  const values: boolean[] = []
  client.on('change', () => values.push(client.isEnabled('pay', context)))
  hold()
  const [before, refreshed] = [loads(), client.refresh()]
  await until(() => loads() > before)
  await put('pay', { enabled: false })
  await until(() => hasEvent)
  release()
  await refreshed
  await expect.poll(() => client.isEnabled('pay', context)).toBe(false)
  expect(values).toEqual([false])
})
