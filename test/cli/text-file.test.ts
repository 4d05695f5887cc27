import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readDefinitions } from '../../src/cli/input/definition-files.ts'
import { readText } from '../../src/cli/input/text-file.ts'
import { temporaryFolder } from './temporary-folder.ts'

const text = '{"name":"Grüße"}'
const swapped = (bytes: Buffer) => Buffer.from(bytes).swap16()

test.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a mark', Buffer.from(`\ufeff${text}`)],
  ['UTF-16 as PowerShell writes it', Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16 the other way round', swapped(Buffer.from(`\ufeff${text}`, 'utf16le'))],
  ['UTF-16 without a mark', Buffer.from(text, 'utf16le')],
  ['big-endian UTF-16 without a mark', swapped(Buffer.from(text, 'utf16le'))],
])('a file in %s is read as what it says', async (_, bytes) => {
  const file = join(temporaryFolder(), 'file')
  writeFileSync(file, bytes)
  expect(await readText(file)).toBe(text)
})

const utf32 = Buffer.from(Uint32Array.from(`\ufeff${text}`, (character) => character.charCodeAt(0)).buffer)

test.each([
  ['latin1', Buffer.from(text, 'latin1'), 'is not UTF-8'],
  ['gzip', Buffer.from([0x1f, 0x8b, 8, 0]), 'is a workbook or an archive, not text'],
  ['the format of Excel', Buffer.from('PK\x03\x04\xff', 'latin1'), 'is a workbook or an archive, not text'],
  ['UTF-32', utf32, 'is UTF-32, not UTF-8'],
  ['UTF-32 without a mark', utf32.subarray(4), 'is UTF-32, not UTF-8'],
  ['big-endian UTF-32', Buffer.from(utf32).swap32(), 'is UTF-32, not UTF-8'],
  ['half a character of UTF-16', Buffer.from(`${text}a`, 'utf16le').subarray(0, -1), 'is damaged UTF-16, not UTF-8'],
])('a file in %s is rejected with the name of the encoding, if it is known', async (_, bytes, issue) => {
  const file = join(temporaryFolder(), 'file')
  writeFileSync(file, bytes)
  await expect(readText(file)).rejects.toThrow(`${file} ${issue}: save it as UTF-8, and try again.`)
})

test('an empty name, as from a missing variable, is visible in the error', async () => {
  await expect(readText('')).rejects.toThrow('The file "" cannot be read')
  await expect(readDefinitions('')).rejects.toThrow('The file "" cannot be read')
})

test('a folder can be a mounted ConfigMap, and files in similar formats are named', async () => {
  const folder = temporaryFolder()
  mkdirSync(join(folder, '..2027'))
  writeFileSync(join(folder, '..2027/a.json'), '{"key": "a"}')
  symlinkSync('..2027', join(folder, '..data'))
  symlinkSync('..data/a.json', join(folder, 'a.json'))
  writeFileSync(join(folder, 'b.jsonc'), '{"key": "b"}')
  const { document, warnings } = await readDefinitions(folder)
  expect(document.flags).toEqual([{ key: 'a' }])
  expect(warnings).toEqual([`${join(folder, 'b.jsonc')} was ignored: only .json, .yaml and .yml are read`])
})

test.each(['flags.yaml.txt', 'flags.JSON.txt'])(
  '%s, as editors of Windows save a file, is named as ignored',
  async (name) => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, 'a.json'), '{"key": "a"}')
    writeFileSync(join(folder, name), '{"key": "b"}')
    writeFileSync(join(folder, 'notes.txt'), 'notes')
    const { warnings } = await readDefinitions(folder)
    expect(warnings).toEqual([`${join(folder, name)} was ignored: only .json, .yaml and .yml are read`])
  },
)
