import { expect, test } from 'vitest'
import { createSeals } from '../../../src/http/access/seals.ts'
import { parseKeyring } from '../../../src/mesh/transport/keyring.ts'
import { withSameMemory } from '../../support/same-memory.ts'

test('processes that continue from the same memory encrypt different sessions with different nonces', () => {
  const [first, second, third] = withSameMemory(() => {
    const seals = createSeals({ meshKeyring: [], adminKey: 'admin', context: 'flags' })
    const texts = [
      seals.seal('session', { name: 'Ada' }),
      seals.seal('session', { name: 'Bob' }),
      seals.seal('login', { name: 'Ada' }),
    ]
    expect(seals.open('session', texts[1] ?? '')).toEqual({ name: 'Bob' })
    return texts.map((text) => Buffer.from(text, 'base64url').toString('hex', 0, 12))
  })
  expect(new Set([first, second, third]).size).toBe(3)
})

test('sessions stay valid while a mesh gets its first key', () => {
  const [key] = parseKeyring(Buffer.alloc(32, 1).toString('base64'))
  const seals = [[], [null, key!], [key!, null]].map((meshKeyring) =>
    createSeals({ meshKeyring, adminKey: 'admin', context: 'flags' }),
  )
  for (const from of seals.slice(0, 2))
    for (const to of seals) expect(to.open('session', from.seal('session', { name: 'Ada' }))).toEqual({ name: 'Ada' })
})
