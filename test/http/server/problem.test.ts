import { expect, test } from 'vitest'
import { createTestbed } from '../testbed.ts'

test('a problem separates advice about the API from the text for people', async () => {
  const { send } = await createTestbed()
  expect((await send('PATCH', '/flags/a', {})).json).toMatchObject({
    detail: 'There is no flag "a". Create it with POST /flags.',
    summary: 'There is no flag "a".',
    flagKey: 'a',
  })
})

const ruleIf = (condition: object) => ({ rules: [{ if: condition, serve: { variation: 'on' } }] })

test.each([
  [{ code: 'WRONG_SUM', sum: 40 }, { fallthrough: { rollout: { weights: [{ variation: 'on', weight: 40 }] } } }],
  [{ code: 'NO_VALUES' }, ruleIf({ attribute: 'plan', op: 'in', values: [] })],
  [{ code: 'WRONG_FORMAT' }, ruleIf({ segment: '' })],
  [{ code: 'TOO_HIGH', limit: 100 }, { rolloutPercentage: 101 }],
  [
    { code: 'TOO_LOW', limit: 5 },
    { type: 'number', variations: { on: 1, off: 5 }, schema: { minimum: 5 } },
  ],
])('every kind of write reports the cause %j', async (cause, patch) => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a' })
  const responses = [
    await send('PATCH', '/flags/a', patch),
    await send('PATCH', '/flags', { a: patch }),
    await send('POST', '/import', { flags: [{ key: 'a', ...patch }] }),
  ]
  for (const { json } of responses) expect(json).toMatchObject({ errors: [{ cause }] })
})
