import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { findInSource } from '../../../src/features/usage/cli/source-references.ts'
import { temporaryFolder } from '../../cli/temporary-folder.ts'

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = temporaryFolder()
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(join(folder, name, '..'), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  return folder
}

test.each([
  ["client.isEnabled('checkout')", ['checkout']],
  ['if flags.checkout: # and team/limit, too', ['checkout', 'team/limit']],
  ['FLAG=new-checkout', ['new-checkout']],
  ['new-checkout-button and checkouts', []],
  ['getValue("shop.cart.v2")', ['shop.cart.v2']],
  ['shop.cart.v20', []],
  ['team/limits', []],
])('the line %j contains the keys %j', (line, expected) => {
  const keys = ['checkout', 'new-checkout', 'team/limit', 'shop.cart.v2']
  const folder = folderWith({ 'a.py': `\n${line}\r\n` })
  const found = findInSource(folder, keys)
  expect(keys.filter((key) => (found.get(key) ?? []).length > 0)).toEqual(expected)
  for (const key of expected) expect(found.get(key)).toEqual([{ file: join(folder, 'a.py'), line: 2 }])
})

test('packages, hidden folders and images are not searched, and a missing folder is an error', () => {
  const folder = folderWith({ 'node_modules/a/b.js': 'old', '.git/c': 'old', 'd.png': 'old\0', 'e/f.go': 'old' })
  expect(findInSource(folder, ['old']).get('old')).toEqual([{ file: join(folder, 'e/f.go'), line: 1 }])
  expect(() => findInSource(join(folder, 'none'), ['old'])).toThrow('cannot be read')
})
