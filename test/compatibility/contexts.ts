/** An evaluation context of the recorded questions. */
type Context = Readonly<Record<string, unknown>> & { readonly targetingKey: string }

/** Returns the item at a position that wraps around. */
function pick(items: readonly unknown[], position: number): unknown {
  return items[position % items.length]
}

const signUps = [
  '2026-01-15T10:00:00Z',
  '2026-03-01T00:00:00Z',
  '2026-03-01T00:30:00+01:00',
  '2026-08-08T08:08:08.888Z',
]

/**
 * 200 users whose attributes follow from their number alone. Some lack an attribute.
 * The recorded answers depend on this list: never change it.
 */
export const users: readonly Context[] = Array.from({ length: 200 }, (_, i) => {
  const n = Math.imul(i + 1, 2654435761) >>> 8
  return {
    targetingKey: `user-${i}`,
    ...(i % 11 && { plan: pick(['free', 'pro', 'team', 'Pro'], n) }),
    ...(i % 13 && { country: pick(['DE', 'AT', 'FR', 'US', 'de', 'ES'], n >> 2) }),
    ...(i % 7 && { age: pick([18, 20, 25, 30, 30.5, 31, 35, 40, 47, 63], n >> 3) }),
    ...(i % 5 && { email: `user-${i}@${pick(['example.com', 'example.org', 'EXAMPLE.net'], n >> 4)}` }),
    ...(i % 9 && { app: pick(['1.0.0', '1.0.0-beta', '1.4.9', '2.1.0', '2.2.0-rc.1', '2.10.3', '3.0.0'], n >> 5) }),
    ...(i % 8 && { ip: pick(['10.1.2.3', '192.168.7.7', '2001:db8::7', '11.0.0.1'], n >> 6) }),
    ...(i % 3 && { beta: i % 2 === 0 }),
    ...(i % 4 && { roles: pick([[], ['admin'], ['dev', 'admin'], ['guest', 'x', 'y']], n >> 7) }),
    ...(i % 6 && { signedUp: pick(signUps, n >> 8) }),
    ...(i % 10 && {
      company: `c${n % 30}`,
      device: pick([{ os: 'ios', v: 1 }, { os: 'android' }], n >> 9),
      orders: pick([[], [{ total: 10 }], [{ total: 3 }, { total: 80 }]], n >> 10),
    }),
    group: `g${i % 4}`,
    version: `v${i % 3}`,
  }
})

/**
 * Attributes of unexpected types: numbers as text, lists instead of one value, missing values. Never change this list
 * either.
 */
export const unusualContexts: readonly Context[] = [
  { age: '30' },
  { age: ' 30' },
  { age: [20, 30] },
  { age: [] },
  { age: null },
  { plan: ['pro', 'free'] },
  { plan: true },
  { plan: 7 },
  { beta: 'true' },
  { beta: 1 },
  { country: ['DE'] },
  { country: '' },
  { email: 42 },
  { email: ['a@example.org'] },
  { app: '2' },
  { app: 'v2.1' },
  { app: 2.1 },
  { app: 'v2.1.0' },
  { ip: '::ffff:10.1.2.3' },
  { ip: ['10.0.0.1', '11.0.0.1'] },
  { roles: 'admin' },
  { roles: { 0: 'admin' } },
  { signedUp: 1767225600001 },
  { signedUp: '2026-03-02' },
  { signedUp: 'soon' },
  { 'device.os': 'ios' },
  { device: 'ios' },
  {},
].map((context, i) => ({ targetingKey: `odd-${i}`, ...context }))

/** Users with a stored variation of the flag `kept` in `assigned`, and every third without. Never change this list. */
export const assignedUsers: readonly Context[] = users
  .slice(0, 60)
  .map((user, i) => (i % 3 === 0 ? user : { ...user, assigned: [`kept=${i % 3 === 1 ? 'on' : 'off'}`, 'other=on'] }))
