import { expect, test } from 'vitest'
import { authenticatedKeysMax, failuresPerMinuteMax, rejectedSecretsMax } from '../../../src/base/limits.ts'
import { toNetwork } from '../../../src/base/to-network.ts'
import type { CallerKey } from '../../../src/catalog/access/api-keys.ts'
import { createCallers } from '../../../src/http/access/callers.ts'
import { createLogins } from '../../../src/http/access/logins.ts'

const now = Date.parse('2030-01-01T00:00:00Z')
const adminKey = 'an-admin-key-for-tests'
const from = { ip: '10.0.0.1' }

/**
 * Creates callers whose keys equal their ids, and counts the lookups. `changed` simulates a change of any key in the
 * catalog.
 */
function callersOf(more: Partial<CallerKey> = {}) {
  const lookups: string[] = []
  let changed: () => void = () => undefined
  const callers = createCallers({
    logins: createLogins('admin', {}),
    adminKey,
    keys: {
      authenticate(secret) {
        lookups.push(secret)
        return secret.startsWith('key')
          ? ({ id: secret, name: secret, role: 'write', ...more } as CallerKey)
          : undefined
      },
      find: (id) => {
        const key = { id, name: id, role: 'write', ...more } as CallerKey
        return id.startsWith('key') ? { key, hash: `hash of ${id}` } : undefined
      },
      onChange(listener) {
        changed = () => listener()
        return () => undefined
      },
    },
    getDefaultRateLimit: () => 7,
    adminRateLimitPerMinute: 0,
  })
  return { callers, lookups, changed: () => changed() }
}

test('a key is looked up once, until any key changes', () => {
  const { callers, lookups, changed } = callersOf()
  for (let i = 0; i < 3; i++) {
    expect(callers.authenticate('key1', now, from)).toMatchObject({ limit: 7, rank: 2, isConfined: false })
  }
  expect(lookups).toEqual(['key1'])
  expect(callers.recall('key1', now)).toBeDefined()
  changed()
  expect(callers.recall('key1', now)).toBeUndefined()
  callers.authenticate('key1', now, from)
  expect(lookups).toHaveLength(2)
})

test('a wrong secret is looked up once, until any key changes; a long one each time', () => {
  const { callers, lookups, changed } = callersOf()
  const wrong = (secret: string) => expect(() => callers.authenticate(secret, now, from)).toThrow('is unknown')
  for (const length of [5, 256, 257]) {
    lookups.length = 0
    for (let i = 0; i < 3; i++) wrong('x'.repeat(length))
    expect([length, lookups.length]).toEqual([length, length > 256 ? 3 : 1])
  }
  changed()
  lookups.length = 0
  wrong('x'.repeat(5))
  expect(lookups).toHaveLength(1)
})

test('the number of remembered secrets is limited, for valid and invalid ones', () => {
  const right = callersOf()
  for (let i = 0; i < authenticatedKeysMax; i++) right.callers.authenticate(`key${i}`, now, from)
  expect(right.callers.recall('key0', now)).toBeDefined()
  right.callers.authenticate('keymore', now, from)
  // The oldest secret that was not used again gives way.
  expect(right.callers.recall('key1', now)).toBeUndefined()
  expect(right.callers.recall('key0', now)).toBeDefined()
  expect(right.callers.recall('keymore', now)).toBeDefined()

  const wrong = callersOf()
  let guesses = 0
  const guess = (i: number) => {
    // Spreads the attempts over enough addresses to stay below the limit of each.
    const ip = `10.0.${Math.floor(guesses++ / failuresPerMinuteMax)}.1`
    expect(() => wrong.callers.authenticate(`wrong-${i}`, now, { ip })).toThrow('is unknown')
  }
  for (let i = 0; i < rejectedSecretsMax; i++) guess(i)
  guess(0)
  expect(wrong.lookups).toHaveLength(rejectedSecretsMax)
  guess(rejectedSecretsMax)
  guess(1)
  expect(wrong.lookups).toHaveLength(rejectedSecretsMax + 2)
})

test('a key is recalled until the moment at which it expires, and has its own limit and reach', () => {
  const { callers } = callersOf({ expiresAt: '2030-01-01T00:00:05Z', rateLimit: 3, environments: ['qa'] })
  expect(callers.authenticate('key', now, from)).toMatchObject({ limit: 3, isConfined: true, expiresAtMs: now + 5_000 })
  expect(callers.recall('key', now + 4_999)).toBeDefined()
  expect(callers.recall('key', now + 5_000)).toBeUndefined()
})

test('the admin is let in by the admin key alone, also from where others guess; the hundred-and-first guess has to wait', () => {
  const { callers } = callersOf()
  const guess = (i: number) => () => callers.authenticate(`wrong-${i}`, now, from)
  for (let i = 0; i < failuresPerMinuteMax; i++) {
    expect(guess(i)).toThrow(expect.objectContaining({ code: 'UNAUTHENTICATED' }))
  }
  expect(guess(failuresPerMinuteMax)).toThrow(
    expect.objectContaining({ code: 'RATE_LIMITED', retryAfterSeconds: expect.any(Number) }),
  )
  const { caller, rank, limit } = callers.authenticate(adminKey, now, from)
  expect([caller, rank, limit]).toEqual([{ id: 'admin', name: 'admin', role: 'admin' }, 3, 0])
})

test('a token opens streams for the key that it was made for, and ends with it or with its time', () => {
  const { callers } = callersOf()
  const as = (id: string) => ({ id, name: id, role: 'write' }) as const
  expect([callers.isInForce(as('admin'), now), callers.isInForce(as('key1'), now)]).toEqual([true, true])
  expect(callers.isInForce(as('gone'), now)).toBe(false)
  expect(callers.streamToken(as('gone'), now)).toBeUndefined()
  for (const id of ['key1', 'admin']) {
    const token = callers.streamToken(as(id), now) as string
    expect(callers.authenticateToken(token, now).caller.id).toBe(id)
    const ended = expect.objectContaining({
      code: 'UNAUTHENTICATED',
      message: expect.stringContaining('token is invalid or expired'),
    })
    expect(() => callers.authenticateToken(token, now + 3 * 3_600_000)).toThrow(ended)
    expect(() => callers.authenticateToken(`${token}x`, now)).toThrow(ended)
    expect(() => callers.authenticateToken('nothing', now)).toThrow(ended)
  }
})

test.each([
  ['10.1.2.3', '10.1.2.3'],
  ['::ffff:10.1.2.3', '10.1.2.3'],
  ['2001:db8:1:2:3:4:5:6', '2001:db8:1:2::/64'],
  ['2001:db8::1', '2001:db8::/64'],
  ['2001:0DB8:0:0:1::', '2001:db8::/64'],
  ['2001::5:1:2:3:4', '2001:0:0:5::/64'],
  ['fe80::1%eth0', 'fe80::/64'],
  ['::1', '::/64'],
  ['', ''],
])('guesses from %s count for %s', (address, network) => {
  expect(toNetwork(address)).toBe(network)
})
