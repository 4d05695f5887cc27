import fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatList, parseList } from '../../../src/base/text/list-text.ts'

test.each<[what: string, text: string, items: string[]]>([
  [
    'commas',
    'ann@example.com, bob@example.com, cy@example.com',
    ['ann@example.com', 'bob@example.com', 'cy@example.com'],
  ],
  ['a column of a spreadsheet', 'DE\r\nAT\r\nCH\r\n', ['DE', 'AT', 'CH']],
  ['a row of a spreadsheet', 'DE\tAT\tCH', ['DE', 'AT', 'CH']],
  ['the line ends of old Macs', 'DE\rAT', ['DE', 'AT']],
  ['semicolons', 'DE;AT; CH', ['DE', 'AT', 'CH']],
  ['a comma at the end of each line', 'a,\nb,\nc', ['a', 'b', 'c']],
  ['spaces, empty rows and empty cells', ' a  ,, \n\n\t b\u00a0\n', ['a', 'b']],
  ['quotes around separators', '"Acme, Inc.", Beta, Gamma', ['Acme, Inc.', 'Beta', 'Gamma']],
  ['single quotes', "'DE', 'AT'", ['DE', 'AT']],
  ['curly quotes', '\u201cAcme, Inc.\u201d, \u201eWien\u201c', ['Acme, Inc.', 'Wien']],
  ['quotes within quotes', '"say ""hi"", twice"', ['say "hi", twice']],
  ['a quoted cell with a line break', '"a\nb"\tc', ['a\nb', 'c']],
  [
    'quotes that are part of a value',
    `O'Brien, 5" pipe, 'til dawn, "a" b`,
    ["O'Brien", '5" pipe', "'til dawn", '"a" b'],
  ],
  ['an empty text in quotes', 'a,""', ['a', '']],
  ['words with spaces', 'New York, Rio de Janeiro', ['New York', 'Rio de Janeiro']],
  ['nothing', ' \n', []],
])('a list may have %s', (_what, text, items) => {
  expect(parseList(text)).toEqual(items)
})

const separators = [',', ', ', ';', '; ', '\t', '\n', '\r\n', '\r', ',\n']

test('every list of texts survives editing, whatever separates it', () => {
  const anyText = fc.string({
    unit: fc.constantFrom(
      'a',
      'é',
      '"',
      "'",
      '\u201c',
      '\u201d',
      '\u201e',
      ',',
      ';',
      ' ',
      '\t',
      '\n',
      '\r',
      '\u00a0',
      '\ufeff',
    ),
  })
  const property = fc.property(fc.array(anyText), fc.constantFrom(...separators), (texts, separator) => {
    expect(parseList(formatList(texts, separator))).toEqual(texts)
  })
  fc.assert(property)
})

test('unclosed quotes and long runs of spaces are text, and cost no more than other text', () => {
  expect(parseList(`${' '.repeat(1_000_000)}x${' '.repeat(1_000_000)}y`)).toHaveLength(1)
  expect(parseList(`"a,${'""b,'.repeat(100_000)}`)).toHaveLength(100_001)
  expect(parseList('"'.repeat(100_001))).toHaveLength(1)
  expect(parseList('"x,'.repeat(100_000))).toHaveLength(100_000)
})
