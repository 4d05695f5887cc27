import { expect, test } from 'vitest'
import { createNodeToAsk } from './mesh-to-ask.ts'

test.each([
  ['tag old --add MARK', 'mark-N'],
  ['tag old other --add MARK', 'mark-N'],
  ['off old --at MARK', '2099-01-0NT00:00:00Z'],
  ['rule add old --if {"attribute":"plan","op":"in","values":["pro"]} --serve on --id MARK', 'mark-N'],
  ['target old MARK --serve on', 'mark-N'],
  ['guards add old --event MARK', 'mark-N'],
])('parallel runs of "%s" on a former key all take effect', async (command, pattern) => {
  const { run } = await createNodeToAsk()
  for (const line of ['create old --on', 'create other', 'rollout old 50', 'rename old new'])
    await run(...line.split(' '))
  const marks = ['1', '2', '3'].map((number) => pattern.replace('N', number))
  const results = await Promise.all(marks.map((mark) => run(...command.replace('MARK', mark).split(' '))))
  expect(results.filter(({ code }) => code !== 0)).toEqual([])
  const { out } = await run('get', 'new', '--json')
  for (const mark of marks) expect(out).toContain(mark)
})
