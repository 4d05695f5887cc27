import { expect, test } from 'vitest'
import { createTestbed } from './testbed.ts'

test('only clients that ask receive rewritten rules, even if they have cached the original ones', async () => {
  const { send } = await createTestbed()
  const rule = { if: { attribute: 'plan', op: 'goff:eq', values: ['pro'] }, serve: { variation: 'on' } }
  await send('POST', '/flags', { key: 'menu', rules: [rule] })
  const poll = (portable: boolean, { json }: { json: unknown } = { json: { position: 'none' } }) =>
    send('GET', '/ruleset', undefined, {
      accept: `application/json;schema=3;protocol=2;portable=${portable}`,
      'last-event-id': (json as { position: string }).position,
    })
  const original = await poll(false)
  expect(original.json).toMatchObject({ flags: [{ rules: [rule] }] })
  expect((await poll(false, original)).status).toBe(304)
  const rewritten = await poll(true, original)
  expect(JSON.stringify(rewritten.json)).toContain('typeIs')
  expect((await poll(true, rewritten)).status).toBe(304)
})
