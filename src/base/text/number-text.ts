import { trimText } from './list-text.ts'

/**
 * Parses a number that a user typed, in the formats of all locales with Latin digits: `7,5`, `1.234,5`, `1 234.5`. A
 * single point is always a decimal point. Returns undefined for other texts, for the ambiguous `1,234`, and for whole
 * numbers that a double would round.
 */
export function parseNumber(text: string): number | undefined {
  const trimmed = trimText(text)
  const sign = '-+\u2212'.includes(trimmed.charAt(0)) ? trimmed.charAt(0) : ''
  const unsigned = trimmed.slice(sign.length)
  // Digits and separators alternate.
  const parts = unsigned.split(/([.,'\u2019\s])/)
  const digits = parts.filter((_, index) => index % 2 === 0)
  const separators = parts.filter((_, index) => index % 2 === 1)
  if (!digits.every((group) => /^\d+$/.test(group))) return undefined
  const last = separators.at(-1)
  const hasDecimals = (last === '.' || last === ',') && separators.indexOf(last) === separators.length - 1
  const decimals = hasDecimals ? digits.pop() : undefined
  if (hasDecimals) separators.pop()
  if (new Set(separators).size > 1 || !areGroups(digits)) return undefined
  const whole = digits.join('')
  if (separators.length === 0 && last === ',' && decimals?.length === 3 && /^[1-9]\d{0,2}$/.test(whole))
    return undefined
  const number = Number(decimals === undefined ? whole : `${whole}.${decimals}`)
  if (decimals === undefined && !isExact(number, whole)) return undefined
  return sign === '' || sign === '+' ? number : -number
}

/** Groups have three digits, and in India two, except for the last one. */
function areGroups([first = '', ...others]: readonly string[]): boolean {
  if (others.length === 0) return true
  return first.length <= 3 && others.at(-1)?.length === 3 && others.every(({ length }) => length === 3 || length === 2)
}

function isExact(number: number, digits: string): boolean {
  return Number.isSafeInteger(number) || (String(number) === digits && BigInt(number) === BigInt(digits))
}
