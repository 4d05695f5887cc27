import { expect, type TestContext, test, vi } from 'vitest'
import { deadMembersMax } from '../../../src/base/limits.ts'
import { seededRandom } from '../../../src/base/random.ts'
import { encodeHello } from '../../../src/mesh/discovery/hello.ts'
import { SwimMembership } from '../../../src/mesh/membership/swim-membership.ts'
import { decodeSwimMessages, encodeSwimMessage, swimTypes } from '../../../src/mesh/membership/swim-messages.ts'
import { Drops } from '../../../src/mesh/transport/drops.ts'

/** Creates a membership that records its datagrams. */
function lone(context: TestContext) {
  const swim: string[] = []
  const sent: { readonly to: string; readonly bytes: Uint8Array }[] = []
  const hellos: string[] = []
  const drops = new Drops()
  const membership = new SwimMembership({
    id: '00000000000000aa',
    name: 'a',
    address: '10.0.0.1:1',
    incarnation: 100,
    random: seededRandom(1),
    drops,
    sendSwim: (to, bytes) => {
      swim.push(to)
      sent.push({ to, bytes })
    },
    sendHello: (to) => hellos.push(to),
    announce() {},
  })
  membership.start('http://10.0.0.1:8080')
  context.onTestFinished(() => membership.leave())
  /** Returns the response to the last ping to this address. */
  const answerOf = (address: string): Uint8Array => {
    const asked = sent.findLast(({ to, bytes }) => to === address && bytes[0] === swimTypes.ping)
    const [ping] = (asked && decodeSwimMessages(asked.bytes)) ?? []
    if (ping?.event !== 'ping') throw new Error(`${address} was not asked`)
    return encodeSwimMessage(swimTypes.ack, { seq: ping.data.seq })
  }
  /** Joins as a node that announces itself and answers at its address. */
  const join = (address: string, hello = theirHello) => {
    membership.onHello(address, hello, 'us')
    membership.onSwim(address, answerOf(address))
  }
  const clear = () => {
    swim.length = 0
    sent.length = 0
  }
  return { membership, swim, sent, hellos, drops, join, answerOf, clear }
}

const theirHello = { id: '00000000000000bb', name: 'b', url: 'http://10.0.0.2:8080', incarnation: 1, viewDigest: 0 }

function update(host: string, more: object): Uint8Array {
  const { id, url } = theirHello
  return encodeSwimMessage(swimTypes.update, {
    host,
    state: 0,
    incarnation: 1,
    meta: { id, url, left: false, name: 'b' },
    ...more,
  })
}

const goodbye = { state: 2, meta: { id: theirHello.id, url: theirHello.url, left: true, name: 'b' } }

function digestOf(membership: SwimMembership): number {
  return (JSON.parse(Buffer.from(membership.hello()).toString()) as [string, string, number, number])[3]
}

test('nobody becomes a member by being named, and each is asked once, with less than named him', (context) => {
  // After 100 ms, the node asks the same address again. Here no time passes.
  vi.useFakeTimers({ toFake: ['performance'] })
  context.onTestFinished(() => {
    vi.useRealTimers()
  })
  const { membership, sent } = lone(context)
  const events: string[] = []
  membership.onMember((event) => events.push(event.type))
  let namedBytes = 0
  for (let i = 0; i < 1_000; i++) {
    const named = update(`10.1.${i >> 8}.${i & 255}:7946`, {})
    for (const from of ['10.0.0.8:1', '10.0.0.9:1']) membership.onSwim(from, named)
    namedBytes += 2 * named.length
  }
  for (let i = 0; i < 1_000; i++) {
    membership.onHello(`10.2.${i >> 8}.${i & 255}:7946`, theirHello, 'us')
    namedBytes += encodeHello(theirHello).length
  }
  // The node sends at most 2,000 pings a second.
  vi.advanceTimersByTime(50)
  const from = '10.3.0.1:7946'
  const meta = { id: theirHello.id, url: theirHello.url, left: false, name: '' }
  membership.onSwim(from, encodeSwimMessage(swimTypes.sync, { host: from, state: 0, incarnation: 1, meta }))
  expect(membership.members()).toEqual([])
  expect(events).toEqual([])
  expect(sent.map(({ to }) => to)).toContain(from)
  expect(new Set(sent.map(({ to }) => to)).size).toBe(sent.length)
  expect(sent.reduce((sum, { bytes }) => sum + bytes.length, 0)).toBeLessThan(namedBytes / 3)
})

test('who answers from the address that he claims is a member, and is told all others', (context) => {
  const { membership, sent, join, clear } = lone(context)
  join('10.0.0.2:1')
  expect(membership.find('10.0.0.2:1')?.state).toBe('alive')
  clear()
  join('10.0.0.3:1', { ...theirHello, id: '00000000000000cc', url: 'http://10.0.0.3:8080' })
  const updates = sent.filter(({ to }) => to === '10.0.0.3:1').flatMap(({ bytes }) => decodeSwimMessages(bytes) ?? [])
  expect(JSON.stringify(updates)).toContain('10.0.0.2:1')
})

test.for([
  ['keeps its name', ['b', null], 'b'],
  ['can run 0.1.0, which has no names', [null], '10.0.0.2:1'],
] as const)("a new node at a former member's address %s", ([, sentNames, listedName], context) => {
  vi.useFakeTimers()
  context.onTestFinished(() => void vi.useRealTimers())
  const { membership, join, answerOf } = lone(context)
  const [address, id] = ['10.0.0.2:1', '00000000000000cc']
  join(address)
  membership.onSwim(address, update(address, goodbye))
  // The address proof expires.
  vi.advanceTimersByTime(15_000)
  for (const name of sentNames) membership.onHello(address, { ...theirHello, id, name, incarnation: 20 }, 'us')
  membership.onSwim(address, answerOf(address))
  expect(membership.find(address)).toMatchObject({ id, name: listedName, state: 'alive' })
})

test('a guessed answer and one for another address prove nothing', (context) => {
  const { membership, answerOf } = lone(context)
  for (const address of ['10.0.0.2:1', '10.0.0.3:1']) membership.onHello(address, theirHello, 'us')
  membership.onSwim('10.0.0.2:1', answerOf('10.0.0.3:1'))
  for (const seq of [0, 1, 2 ** 52, 2 ** 53 - 1])
    membership.onSwim('10.0.0.2:1', encodeSwimMessage(swimTypes.ack, { seq }))
  expect(membership.members()).toEqual([])
  membership.onSwim('10.0.0.2:1', answerOf('10.0.0.2:1'))
  expect(membership.members()).toHaveLength(1)
})

test('one who is told of and forgotten in a flood is greeted when he answers all the same', (context) => {
  const { membership, answerOf, hellos } = lone(context)
  membership.onHello('10.0.0.2:1', theirHello, 'us')
  for (let i = 0; i < 5_000; i++) membership.onHello(`host-${i}:7946`, theirHello, 'us')
  membership.onSwim('10.0.0.2:1', answerOf('10.0.0.2:1'))
  expect(hellos).toEqual(['10.0.0.2:1'])
  // The member replies with the same message.
  membership.onHello('10.0.0.2:1', theirHello, 'us')
  expect(membership.find('10.0.0.2:1')?.state).toBe('alive')
})

test('of members that come and go by the thousand, the latest are remembered', (context) => {
  const { membership, join } = lone(context)
  const events: string[] = []
  membership.onMember((event) => events.push(event.type))
  for (let i = 0; i < 1_000; i++) {
    join(`host-${i}:7946`)
    membership.onSwim(`host-${i}:7946`, update(`host-${i}:7946`, goodbye))
  }
  expect(events).toHaveLength(2_000)
  const members = membership.members()
  expect(members).toHaveLength(deadMembersMax)
  expect(members.every(({ state }) => state === 'left')).toBe(true)
  expect(members.at(-1)?.address).toBe('host-999:7946')
})

test('an announcement with the view that we hold is not answered, another one is', (context) => {
  const { membership, swim, join, clear } = lone(context)
  join('10.0.0.2:1')
  clear()
  membership.onHello('10.0.0.2:1', { ...theirHello, viewDigest: digestOf(membership) }, 'us')
  expect(swim).toEqual([])
  membership.onHello('10.0.0.2:1', theirHello, 'us')
  expect(swim).not.toEqual([])
})

test('a stranger gets the response to his probe alone, and cannot make a node probe or answer a third party', (context) => {
  const { membership, sent, join, clear, drops } = lone(context)
  // Creates news that swim would add to any response.
  join('10.0.0.2:1')
  clear()
  membership.onSwim('10.0.0.9:1', encodeSwimMessage(swimTypes.ping, { seq: 7 }))
  expect(sent.map(({ to, bytes }) => [to, decodeSwimMessages(bytes)])).toEqual([
    ['10.0.0.9:1', [{ event: 'ack', data: { seq: 7 } }]],
  ])
  clear()
  membership.onSwim('10.0.0.9:1', encodeSwimMessage(swimTypes.pingreq, { seq: 1, destination: '10.0.0.2:1' }))
  membership.onSwim('10.0.0.9:1', encodeSwimMessage(swimTypes.pingreq, { seq: 1, destination: '10.0.0.3:1' }))
  const meta = { id: theirHello.id, url: theirHello.url, left: false, name: '' }
  membership.onSwim(
    '10.0.0.9:1',
    encodeSwimMessage(swimTypes.sync, { host: '10.0.0.3:1', state: 0, incarnation: 1, meta }),
  )
  expect(sent).toEqual([])
  expect(drops.counts().malformed).toBe(1)
})

test('what others say of us is refuted: to a member who said it, and to no stranger', (context) => {
  const { membership, swim, join, clear } = lone(context)
  membership.onSwim('10.0.0.9:1', update('10.0.0.1:1', { state: 1, incarnation: 100 }))
  expect(membership.self.incarnation).toBe(101)
  expect(swim).toEqual([])
  join('10.0.0.2:1')
  clear()
  membership.onSwim('10.0.0.2:1', update('10.0.0.1:1', { state: 1, incarnation: 101 }))
  expect(membership.self.incarnation).toBe(102)
  expect(swim).toEqual(['10.0.0.2:1'])
})

test('a death that others tell of a member we hold alive begins a suspicion, and no burial', (context) => {
  const { membership, join } = lone(context)
  join('10.0.0.2:1')
  for (let i = 0; i < 3; i++) membership.onSwim('10.0.0.3:1', update('10.0.0.2:1', { state: 2 }))
  expect(membership.find('10.0.0.2:1')?.state).toBe('suspect')
  membership.onSwim('10.0.0.2:1', update('10.0.0.2:1', { incarnation: 2 }))
  expect(membership.find('10.0.0.2:1')?.state).toBe('alive')
})

test('a probe from someone whom we hold dead is answered by telling so', (context) => {
  const { membership, swim, join, clear } = lone(context)
  join('10.0.0.2:1')
  membership.onSwim('10.0.0.2:1', update('10.0.0.2:1', goodbye))
  clear()
  membership.onSwim('10.0.0.2:1', encodeSwimMessage(swimTypes.ping, { seq: 1 }))
  expect(swim).toEqual(['10.0.0.2:1', '10.0.0.2:1'])
})

test('a node that changes its address leaves under the earlier one and joins under the new one', (context) => {
  const { membership, sent, hellos, join, clear } = lone(context)
  join('10.0.0.2:1')
  const [digest, { incarnation }] = [digestOf(membership), membership.self]
  clear()
  membership.move('10.0.0.9:1', 'http://10.0.0.9:8080')
  expect(membership.self).toMatchObject({ address: '10.0.0.9:1', url: 'http://10.0.0.9:8080' })
  expect(hellos).toEqual(['10.0.0.2:1'])
  expect(membership.find('10.0.0.1:1')?.state).toBe('left')
  // The next complete list contains both.
  membership.onHello('10.0.0.2:1', theirHello, 'us')
  const listed = sent.flatMap(({ bytes }) => decodeSwimMessages(bytes) ?? []).map(({ data }) => data)
  expect(listed).toContainEqual(
    expect.objectContaining({ host: '10.0.0.1:1', state: 2, meta: expect.objectContaining({ left: true }) }),
  )
  membership.move('10.0.0.1:1', 'http://10.0.0.1:8080')
  expect(digestOf(membership)).toBe(digest)
  // Peers ignore an address that returns without a greater incarnation.
  expect(membership.self.incarnation).toBeGreaterThan(incarnation + 1)
})

test('a node that receives the address of a member takes its place', (context) => {
  const { membership, join } = lone(context)
  const events: unknown[] = []
  join('10.0.0.2:1')
  membership.onMember(({ type, address }) => events.push([type, address]))
  membership.move('10.0.0.2:1', 'http://10.0.0.2:8080')
  expect(events).toEqual([['left', '10.0.0.2:1']])
  expect(membership.self.incarnation).toBeGreaterThan(1)
  expect(membership.members().map(({ address }) => address)).toEqual(['10.0.0.1:1'])
})

test.for(['before', 'after'])(
  'a member that returns under another address %s its death is not missing under the earlier one',
  (order, context) => {
    vi.useFakeTimers({ toFake: ['performance'] })
    context.onTestFinished(() => {
      vi.useRealTimers()
    })
    const { membership, join } = lone(context)
    join('10.0.0.2:1')
    if (order === 'before') join('10.0.0.3:1')
    membership.onSwim('10.0.0.8:1', update('10.0.0.2:1', { state: 1 }))
    vi.advanceTimersByTime(5_000)
    membership.onSwim('10.0.0.8:1', update('10.0.0.2:1', { state: 2 }))
    if (order === 'after') {
      expect(membership.isolated()).toBe(true)
      join('10.0.0.3:1')
    }
    expect(membership.members().map(({ address }) => address)).toEqual(['10.0.0.3:1'])
  },
)
