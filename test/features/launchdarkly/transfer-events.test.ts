import { expect, test } from 'vitest'
import { launchDarklyFormat } from '../../../src/features/launchdarkly/launchdarkly-format.ts'
import { transferUpdate } from '../../../src/features/launchdarkly/transfer-events.ts'
import { TranslationCache } from '../../../src/translation/translation-cache.ts'
import { createTestbed } from '../../http/testbed.ts'
import { createMemoryCatalog } from '../../support/in-memory/catalog.ts'
import { writeAs } from '../../support/write-as.ts'

const options = writeAs({ id: 'test', name: 'test', from: '' })
const scope = { namespace: 'default', environment: 'default' }

interface Event {
  readonly event: string
  readonly data: Readonly<Record<string, unknown>>
}

const intentIn = ([first]: readonly Event[]) =>
  (first?.data.payloads as { intentCode: string }[] | undefined)?.[0]?.intentCode

test('a poll returns all flags, and afterwards that nothing is new', async () => {
  const { send } = await createTestbed()
  const poll = async (basis = '') =>
    ((await send('GET', `/ld/sdk/poll?basis=${basis}`)).json as { events: Event[] }).events
  await send('POST', '/segments', { key: 'beta', included: ['ann'] })
  await send('POST', '/flags', {
    key: 'a',
    enabled: true,
    rules: [{ if: { segment: 'beta' }, serve: { variation: 'on' } }],
  })
  const all = await poll()
  expect(intentIn(all)).toBe('xfer-full')
  expect(all.slice(1, -1)).toMatchObject([
    { event: 'put-object', data: { kind: 'segment', key: 'beta', object: { included: ['ann'] } } },
    { event: 'put-object', data: { kind: 'flag', key: 'a', object: { on: true } } },
  ])
  const state = String(all.at(-1)?.data.state)
  expect((await poll(state)).map(({ event }) => event)).toEqual(['server-intent'])
  expect(intentIn(await poll(state))).toBe('none')
  await send('PATCH', '/flags/a', { enabled: false })
  expect(intentIn(await poll(state))).toBe('xfer-full')
})

async function createStream({ isKnown = false } = {}) {
  const { catalog } = createMemoryCatalog()
  const change = (document: object) => catalog.importDocument(document, 'merge', 'default', options)
  await change({ flags: [{ key: 'a', enabled: true }, { key: 'b' }] })
  const cache = new TranslationCache(launchDarklyFormat, catalog.ruleset)
  const known = isKnown ? (await cache.of(scope)).state : undefined
  let sent = ''
  /** Returns the names of the next events, with the keys of flags. */
  async function next(): Promise<string[] | null> {
    const { state, frame } = await transferUpdate(await cache.of(scope), sent, known)
    sent = state
    if (frame === null) return null
    return [...String(frame).matchAll(/^event: (.*)\nid: .*\ndata: (.*)$/gm)].map(([, event, data = '']) => {
      const { key, payloads } = JSON.parse(data)
      return `${event} ${key ?? payloads?.[0].intentCode ?? ''}`.trim()
    })
  }
  return { change, catalog, next }
}

test('a stream sends all flags, and then each change', async () => {
  const { change, catalog, next } = await createStream()
  expect(await next()).toEqual(['server-intent xfer-full', 'put-object a', 'put-object b', 'payload-transferred'])
  expect(await next()).toBeNull()
  await change({ flags: [{ key: 'b', enabled: true }] })
  await catalog.flags.remove('default', 'a', options)
  expect(await next()).toEqual(['server-intent xfer-changes', 'put-object b', 'delete-object a', 'payload-transferred'])
})

test('an SDK that reconnects keeps its flags until a change, which replaces all of them', async () => {
  const { change, next } = await createStream({ isKnown: true })
  expect(await next()).toEqual(['server-intent none'])
  expect(await next()).toBeNull()
  await change({ flags: [{ key: 'b', enabled: true }] })
  expect(await next()).toEqual(['server-intent xfer-full', 'put-object a', 'put-object b', 'payload-transferred'])
  await change({ flags: [{ key: 'b', enabled: false }] })
  expect(await next()).toEqual(['server-intent xfer-changes', 'put-object b', 'payload-transferred'])
})
