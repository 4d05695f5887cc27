import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseNumber } from '../../../src/base/text/number-text.ts'

test.each([
  ['7.5', 7.5],
  ['7,5', 7.5],
  [' -7,25 ', -7.25],
  ['\u22127.5', -7.5],
  ['+3', 3],
  ['1.234', 1.234],
  ['0,125', 0.125],
  ['1234,567', 1234.567],
  ['1.234,5', 1234.5],
  ['1,234.5', 1234.5],
  ['1 234', 1234],
  ["12'345", 12345],
  ['1.234.567', 1234567],
  ['12,34,567', 1234567],
  ['\u200e7.5\u200f', 7.5],
  ['9007199254740992', 2 ** 53],
])('%j is the number %d', (text, number) => {
  expect(parseNumber(text)).toBe(number)
})

test.each([
  '',
  ' ',
  '-',
  ',',
  '1,234',
  '1 2',
  '1,2,3',
  '1.2.3',
  '1,234,5',
  '1.234 567',
  '1.5.',
  '.5',
  '0x10',
  '1e3',
  'NaN',
  '5 €',
  '9007199254740993',
])('%j is not a valid number, or has several meanings', (text) => {
  expect(parseNumber(text)).toBeUndefined()
})

const locales = Intl.DateTimeFormat.supportedLocalesOf(
  [
    'en',
    'de',
    'de-CH',
    'de-AT',
    'fr',
    'es',
    'it',
    'pt',
    'pl',
    'cs',
    'sv',
    'fi',
    'ru',
    'tr',
    'eu',
    'ja',
    'zh',
    'en-IN',
  ].concat(['he', 'ar', 'fa', 'hi', 'bn', 'th'].map((language) => `${language}-u-nu-latn`)),
)

test.each(locales)('numbers in the format of the locale %s keep their value', (locale) => {
  const format = new Intl.NumberFormat(locale, { maximumFractionDigits: 3 })
  const property = fc.property(fc.integer({ min: -(10 ** 12), max: 10 ** 12 }), (thousandths) => {
    const text = format.format(thousandths / 1_000)
    // Such a separator can stand for thousands or for decimals.
    fc.pre(!/^\D*[1-9]\d{0,2}[.,]\d{3}\D*$/.test(text))
    expect(parseNumber(text)).toBe(thousandths / 1_000)
  })
  fc.assert(property)
})
