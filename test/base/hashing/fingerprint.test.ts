import fc from 'fast-check'
import { expect, test } from 'vitest'
import { fingerprint } from '../../../src/base/hashing/fingerprint.ts'
import { canonicalJson } from '../../../src/evaluation/model/values/canonical-json.ts'
import { heavy } from '../../support/heavy.ts'

test(
  'values have the same fingerprint exactly if they have the same JSON, apart from the order of properties',
  heavy,
  () => {
    // Few atoms, so that many values differ only in the place or the type of one.
    const values = [null, true, 'true', 0, 1, '0', '1', '', 'a', 'b', 'ab', '[', '{', 'é']
    const key = fc.constantFrom('', '0', '1', 'a', 'b', 'ab')
    const texts = new Map<string, string>()
    for (const value of fc.sample(
      fc.anything({ key, values: [fc.constantFrom(...values)], maxDepth: 3, maxKeys: 3 }),
      20_000,
    )) {
      const text = canonicalJson(value)
      expect(fingerprint(JSON.parse(text))).toBe(fingerprint(value))
      expect(texts.getOrInsert(fingerprint(value), text)).toBe(text)
    }
    expect(texts.size).toBeGreaterThan(3_000)
  },
)
