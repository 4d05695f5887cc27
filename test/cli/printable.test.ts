import { expect, test } from 'vitest'
import { warningLines } from '../../src/cli/output/format-write-warnings.ts'
import { createNodeToAsk } from './mesh-to-ask.ts'

test('text of users stays one visible line in messages, errors and warnings', async () => {
  const { run } = await createNodeToAsk()
  const [typed, shown] = ['^a\u001b\nb\u202e$', String.raw`^a\u001b\nb\u202e$`]
  expect((await run('key-pattern', typed)).out).toContain(shown)
  const { err } = await run('create', 'b')
  expect(err).toContain(shown)
  expect(err).not.toMatch(/\u202e|[^\P{Cc}\n]/u)
  expect(warningLines([{ path: '', message: typed }])).toBe(`warning: ${shown}.\n`)
})
