// @module-tag heavy

import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { documents } from '../../scripts/figures/documents.ts'
import { withFigures } from '../../scripts/figures/markdown.ts'

const read = (path: string) => readFileSync(join(import.meta.dirname, '../..', path), 'utf8')

test.each(documents)('$path has the figures "$name" of bench/results; `npm run figures` writes them', (place) => {
  const document = read(place.path)
  expect(document).toBe(withFigures(document, place.name, place.text()))
})

/** Ratios that a benchmark has already computed. */
const ratios = ['ratio', 'ofTheLimit', 'efficiency', 'goalEfficiency']

/** Multiplies all measured numbers in place. */
function scale(results: Record<string, unknown>, factor: number): void {
  for (const [name, value] of Object.entries(results)) {
    if (typeof value === 'number' && !ratios.includes(name)) results[name] = value * factor
    else if (typeof value === 'object' && value !== null) scale(value as Record<string, unknown>, factor)
  }
}

test('each ratio comes from one run: it stays the same if another machine had twice the figures', async () => {
  const texts = () => documents.flatMap(({ text }) => text().split('\n'))
  const compared = () =>
    texts().flatMap((line) => (/compared with| vs\. /.test(line) ? line : (line.match(/\([\d.]+x\)/g) ?? [])))
  const [before, all] = [compared(), texts()]
  expect(before.some((line) => / 5 flags .* times \|$/.test(line))).toBe(true)
  const changed = new Set<string>()
  for (const path of globSync('bench/results/*.json', { cwd: join(import.meta.dirname, '../..') })) {
    // The module that the figures use.
    const { default: results } = await import(join(import.meta.dirname, '../..', path), { with: { type: 'json' } })
    scale(results, 2)
    try {
      expect(compared(), path).toEqual(before)
      if (texts().join() !== all.join()) changed.add(path)
    } finally {
      scale(results, 0.5)
    }
  }
  expect([...changed]).toContain('bench/results/shapes.json')
  expect(before, 'the factors of other servers').toContainEqual(expect.stringMatching(/x\)$/))
})
