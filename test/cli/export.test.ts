import { readFileSync, writeFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { heavy } from '../support/heavy.ts'
import { createMeshToAsk } from './mesh-to-ask.ts'
import { temporaryFolder } from './temporary-folder.ts'

test('the export of an earlier time restores it, also after the deletion of flags', heavy, async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'checkout', '--on')
  await run('create', 'search')
  const before = (await run('export')).out
  const at = new Date().toISOString()
  // The next change is a millisecond later.
  while (new Date().toISOString() === at) await delay(1)
  await run('off', 'checkout')
  await run('delete', 'search', '--yes')
  await run('create', 'wrong')
  const file = `${temporaryFolder()}/then.json`
  expect((await run('export', '--at', at, file)).err).toBe(`Wrote 2 flags and 0 segments to ${file}.\n`)
  expect(readFileSync(file, 'utf8')).toBe(before)
  expect(await run('import', file, '--mode', 'replace', '--yes')).toMatchObject({ code: 0 })
  expect((await run('export')).out).toBe(before)
  expect((await run('export', '--at', '2020-01-01T00:00:00Z')).err).toBe('')
  await run('create', 'newer', '-n', 'shop')
  expect((await run('export', '--at', at, file)).err).toContain('mode=replace keeps the flags of shop')
  expect((await run('export', '--at', '2999-01-01T00:00:00Z')).err).toContain('is in the future')
  expect(await run('export', '--at', 'yesterday')).toMatchObject({ code: 1, err: expect.stringMatching(/at/) })
})

test('an export in YAML that was cut is rejected, and one of an earlier release is not', async () => {
  const { run } = await createMeshToAsk()
  for (const key of ['a', 'b']) await run('create', key)
  const file = `${temporaryFolder()}/all.yaml`
  await run('export', file)
  const whole = readFileSync(file, 'utf8')
  expect((await run('export', '-o', 'yaml')).out).toBe(whole)
  const cut = whole.slice(0, whole.indexOf('  - key: b'))
  writeFileSync(file, cut)
  const why = 'is incomplete: its last line "# End of the export" is missing'
  for (const command of [
    ['import', file],
    ['apply', '--prune', '--yes', '-f', file],
    ['diff', '-f', file],
  ])
    expect(await run(...command)).toMatchObject({ code: 1, err: expect.stringContaining(why) })
  writeFileSync(file, cut.replace(/^.*\n/, ''))
  expect(await run('import', file)).toMatchObject({ code: 0, err: '' })
  writeFileSync(file, whole.replace('segments:', '  - key: added\nsegments:'))
  expect(await run('import', file)).toMatchObject({ code: 0, err: '' })
})
