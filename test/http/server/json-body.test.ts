import { expect, test } from 'vitest'
import { bodyBytesMax } from '../../../src/base/limits.ts'
import { createTestbed } from '../testbed.ts'

const nested = (levels: number) => `{"flags":[{"key":"a","x":${'['.repeat(levels)}${']'.repeat(levels)}}_]}`

test.each([
  '{"flags":[{"key":"a"}_,{"key":"b"}]}',
  '{"flags":[{"key":"a"}_],"flags":[{"key":"b"}]}',
  '{"flags":[{"key":"a","key":"b"}_]}',
  '{"flags":[_]}',
  '{"__proto__":[1_]}',
  '{"flags":[{"key":"a"}_,{"key":"b","description":"\\ud800"}]}',
  '{"flags":[{"key":"a","variations":{"on":9007199254740993}}_]}',
  nested(98),
  nested(99),
])('a large body has the same result as a small one: %s', async (text) => {
  const { send } = await createTestbed()
  const preview = async (padding: string) =>
    (await send('POST', '/import?dryRun=true', text.replace(/_(?=[,\]}])/, padding))).json
  expect(await preview(' '.repeat(bodyBytesMax))).toEqual(await preview(''))
})

test('a syntax error has its position in the whole body', async () => {
  const { send } = await createTestbed()
  const text = `{"flags":[{"key":"a"}${' '.repeat(bodyBytesMax)},{"key":"b"!}]}`
  expect((await send('POST', '/import', text)).text).toContain(`position ${text.indexOf('!')}`)
})
