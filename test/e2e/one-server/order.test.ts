import fc from 'fast-check'
import { expect, test } from 'vitest'
import { randomInteger, seededRandom } from '../../../src/base/random.ts'
import { inputCount } from '../../support/input-count.ts'
import { randomSeed } from '../../support/random-seed.ts'
import { hasOrder, type Operation } from './has-order.ts'
import { call, startService } from './testbed.ts'

type Response = Awaited<ReturnType<typeof call>>
type Request = [method: string, path: string, body?: object, headers?: object]
/** Sends a request to a random node, and records how one server would treat it. */
type Send = (request: Request, step: (state: string, response: Response) => string | undefined) => Promise<Response>

/** Something that callers change together, with its state as a text. `unique` differs for each action. */
interface Subject {
  readonly initial: string
  readonly setup: readonly Request[]
  read(send: Send): Promise<Response>
  readonly actions: readonly ((send: Send, unique: number) => Promise<unknown>)[]
}

const when = (isExpected: boolean, next: string) => (isExpected ? next : undefined)
const sorted = (items: readonly string[] = []) => items.filter(Boolean).sort().join()

const segment: Subject = {
  initial: '',
  setup: [['POST', '/segments', { key: 'beta', included: [] }]],
  read: (send) => send(['GET', '/segments/beta'], (state, { body }) => when(sorted(body.included) === state, state)),
  actions: [
    (send, unique) =>
      send(['POST', '/segments/beta/users', { add: [`u${unique}`] }], (state, { status }) =>
        when(status === 200, sorted([...state.split(','), `u${unique}`])),
      ),
  ],
}

/** The state is the description, or '' while the flag does not exist. */
const flag: Subject = {
  initial: '',
  setup: [],
  read: (send) => send(['GET', '/flags/f'], (state, { body }) => when((body.description ?? '') === state, state)),
  actions: [
    (send, unique) =>
      send(['POST', '/flags', { key: 'f', description: `${unique}` }], (state, { status }) =>
        state === '' ? when(status === 201, `${unique}`) : when(status === 409, state),
      ),
    (send, unique) =>
      send(['POST', '/import', { flags: [{ key: 'f', description: `${unique}` }] }], (state, { body }) =>
        when(body.flags?.created === Number(state === ''), `${unique}`),
      ),
    (send) =>
      send(['DELETE', '/flags/f'], (state, { status }) => when(state === '' ? status === 404 : status < 300, '')),
    async (send, unique) => {
      const { body, headers } = await flag.read(send)
      if (body.description === undefined) return
      await send(
        ['PATCH', '/flags/f', { description: `${unique}` }, { 'if-match': headers.etag }],
        (state, { status }) =>
          state === body.description ? when(status === 200, `${unique}`) : when(status === (state ? 412 : 404), state),
      )
    },
  ],
}

/** The state is the value of the flag. A node that lacks a write would find nothing to change. */
function evaluated(path: string, method: string, bodyOf: (isOn: boolean) => object): Subject {
  return {
    initial: 'true',
    setup: [['POST', '/flags', { key: 'f', enabled: true }]],
    read: (send) =>
      send(['GET', '/flags/f/evaluate?user_id=u'], (state, { body }) => when(`${body.value}` === state, state)),
    actions: [true, false].map(
      (isOn) => (send) => send([method, path, bodyOf(isOn)], (_state, { status }) => when(status === 200, `${isOn}`)),
    ),
  }
}

/** The state names the flag that requires the other one. Both together would be a circle. */
const prerequisites: Subject = {
  initial: '',
  setup: ['a', 'b'].map((key) => ['POST', '/flags', { key }]),
  read: (send) =>
    send(['GET', '/flags/a'], (state, { body }) => when(body.prerequisites?.length > 0 === (state === 'a'), state)),
  actions: ['ab', 'ba'].flatMap(([key = '', other]) => [
    (send) =>
      send(['PATCH', `/flags/${key}`, { prerequisites: [{ flag: other, variations: ['on'] }] }], (state, { status }) =>
        state === other ? when(status === 422, state) : when(status === 200, key),
      ),
    (send) =>
      send(['PATCH', `/flags/${key}`, { prerequisites: null }], (state, { status }) =>
        when(status === 200, state === key ? '' : state),
      ),
  ]),
}

const subjects = {
  segment,
  flag,
  prerequisites,
  rollout: evaluated('/flags/f/rollout', 'POST', (isOn) => ({ percentage: isOn ? 100 : 0 })),
  switch: evaluated('/flags/f', 'PATCH', (enabled) => ({ enabled })),
}

/** Up to four callers, each with its actions. */
const callers = fc.array(fc.array(fc.nat(59), { minLength: 4, maxLength: 10 }), { minLength: 1, maxLength: 4 })

test.each([0, 20])('concurrent callers get the responses of one server from nodes that are %i ms apart', async (ms) => {
  const { mesh } = await startService({ delayMs: () => ms })
  const random = seededRandom(randomSeed)
  const anyNode = () => mesh.node(randomInteger(random, 3))
  let unique = 0

  async function check(subject: Subject, scripts: readonly (readonly number[])[]): Promise<void> {
    const scope = `namespace=n${++unique}`
    const operations: Operation[] = []
    const send: Send = async ([method, path, body, headers], step) => {
      const startedMs = performance.now()
      const response = await call(anyNode(), method, `${path}${path.includes('?') ? '&' : '?'}${scope}`, body, headers)
      const endedMs = performance.now()
      const description = JSON.stringify([startedMs, endedMs, method, path, body, response.status, response.body])
      operations.push({
        description,
        isRead: method === 'GET',
        startedMs,
        endedMs,
        step: (state) => step(state, response),
      })
      return response
    }
    for (const request of subject.setup) await send(request, (state, { status }) => when(status === 201, state))
    const actions = [subject.read, ...subject.actions]
    await Promise.all(
      scripts.map(async (script) => {
        for (const choice of script) await actions[choice % actions.length]?.(send, ++unique)
      }),
    )
    await subject.read(send)
    expect(hasOrder(operations, subject.initial), operations.map(({ description }) => description).join('\n')).toBe(
      true,
    )
  }

  async function useNewKey(): Promise<void> {
    const { body: key } = await call(anyNode(), 'POST', '/keys', { name: `job-${++unique}`, role: 'read' })
    const use = async () => (await call(anyNode(), 'GET', '/flags/pay', undefined, { 'x-api-key': key.secret })).status
    expect(await use()).toBe(200)
    await call(anyNode(), 'DELETE', `/keys/${key.id}`)
    expect(await use()).toBe(401)
  }

  await fc.assert(
    fc.asyncProperty(callers, async (scripts) => {
      await Promise.all([useNewKey(), ...Object.values(subjects).map((subject) => check(subject, scripts))])
    }),
    { numRuns: inputCount(12), endOnFailure: true },
  )
})
