import type { Overrides } from '../options.ts'

/**
 * Parses overrides from a `location.search` such as `?flags=new-checkout:on,limit:high`. Other parameters, invalid
 * entries and unknown flags are ignored.
 */
export function overridesFrom(search: string): Overrides {
  const named = new URLSearchParams(search).get('flags')?.split(',') ?? []
  return Object.fromEntries(
    named.flatMap((one) => {
      const end = one.lastIndexOf(':')
      return end > 0 && end < one.length - 1 ? [[one.slice(0, end), one.slice(end + 1)]] : []
    }),
  )
}
