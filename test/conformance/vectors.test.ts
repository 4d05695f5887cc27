import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import manifest from '../../package.json' with { type: 'json' }
import { committed, vectorsText } from '../../scripts/vectors/vectors-text.ts'

test('the committed vectors have the results of the engine', () => {
  const isCurrent = readFileSync(committed.file, 'utf8') === vectorsText(committed.seed, committed.evaluations)
  expect(isCurrent, 'Run node scripts/vectors/main.ts, and adapt the clients').toBe(true)
})

test.each([
  ['go/options.go', manifest.version],
  ['python/pyproject.toml', manifest.version.replace('-dev', '.dev0')],
  ['python/src/flags_mesh/_settings.py', manifest.version.replace('-dev', '.dev0')],
])('clients/%s names the version %s', (file, version) => {
  expect(readFileSync(join(import.meta.dirname, '../../clients', file), 'utf8')).toContain(` = "${version}"`)
})
