import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { deleteUnused, markAsUsed } from '../../../scripts/pack/unused-programs.ts'

const dayMs = 24 * 60 * 60_000

test('the executable deletes unpacked programs that no process has used for a week', () => {
  const cache = mkdtempSync(join(tmpdir(), 'flags-cache-'))
  onTestFinished(() => rmSync(cache, { recursive: true }))
  const [recent, old, running] = ['a', 'b', 'c'].map((letter) => letter.repeat(16)) as [string, string, string]
  for (const [name, days] of Object.entries({ [recent]: 6, [old]: 8, [running]: 8, notes: 8 })) {
    mkdirSync(join(cache, name, 'lib'), { recursive: true })
    writeFileSync(join(cache, name, 'lib/main.js'), '')
    const used = new Date(Date.now() - days * dayMs)
    utimesSync(join(cache, name), used, used)
  }
  markAsUsed(join(cache, running))
  deleteUnused(cache)
  expect(readdirSync(cache).sort()).toEqual([recent, running, 'notes'])
})
