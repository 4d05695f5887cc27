import type { ClientOptions, FlagSelection, Overrides } from './options.ts'
import type { ResultSource } from './result-source.ts'

/** The type requires all names. */
const known: Readonly<Record<keyof ClientOptions, 1>> = {
  urls: 1,
  apiKey: 1,
  namespace: 1,
  environment: 1,
  private: 1,
  only: 1,
  overrides: 1,
  assignments: 1,
  bootstrap: 1,
  cache: 1,
  timeoutMs: 1,
  pollMs: 1,
  staleAfterMs: 1,
  reportMs: 1,
  discover: 1,
  instance: 1,
  serverless: 1,
  fetch: 1,
}
const knownOfOnly: Readonly<Record<keyof FlagSelection, 1>> = { keys: 1, prefix: 1, tag: 1 }

/**
 * Warns about options that have no effect, such as misspelled ones, which nothing catches in plain JavaScript.
 * `without` lists the options that this client does not support. Only call it in development, so that bundlers can drop
 * it.
 */
export function warnOfIgnored(options: ClientOptions, without: readonly string[] = []): void {
  const ignored = [
    ...Object.entries(options).flatMap(([name, value]) =>
      value === undefined || (name in known && !without.includes(name)) ? [] : name,
    ),
    ...Object.keys(options.only ?? {}).flatMap((name) => (name in knownOfOnly ? [] : [`only.${name}`])),
  ]
  if (ignored.length > 0) console.warn(`The flags client ignores unknown options: ${ignored.join(', ')}.`)
}

/** Warns about overrides that have no effect, such as those with a misspelled variation. See `warnOfIgnored`. */
export function warnOfOverrides(overrides: Overrides = {}, source: ResultSource): void {
  if (!source.hasRuleset) return
  const ignored = Object.entries(overrides).filter(([key]) => !source.find(key)?.evaluate({}, 0).forced)
  if (ignored.length === 0) return
  const names = ignored.map((entry) => entry.join(':')).join(', ')
  console.warn(
    `The flags client ignores the overrides ${names}. The environment "${source.environment}" has no such flags or variations, or allows no overrides.`,
  )
}
