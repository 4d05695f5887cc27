/** `1 flag`, `1,204 flags` */
export function pluralize(count: number, noun: string, plural = `${noun}s`): string {
  return `${count.toLocaleString('en')} ${count === 1 ? noun : plural}`
}

/** `staging`, `staging and production`, `default, staging and production` */
export function joinWithAnd(names: readonly string[]): string {
  return names.length < 2 ? (names[0] ?? '') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}

/** Returns `on for 25%` for `On for 25%`, within a sentence. */
export function uncapitalize(text: string): string {
  return text.charAt(0).toLowerCase() + text.slice(1)
}

/** Hebrew, Arabic and the other scripts that are written from right to left. */
const rightToLeft = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]|[\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u

/** Encloses right-to-left text in isolates, so that it does not reorder the sentence around it. */
export function isolateBidi(text: string): string {
  return rightToLeft.test(text) ? `\u2068${text}\u2069` : text
}

/** True if a message stands on its own. Most validation messages follow their path instead: `must be a number`. */
export function isSentence(message: string): boolean {
  return /^[A-Z][a-z]+ .*\.(?: |$)/.test(message)
}

/** Truncates a long string with an ellipsis. Never splits a surrogate pair, which Slack would reject. */
export function shorten(text: string, charactersMax: number): string {
  return text.length > charactersMax ? `${text.slice(0, charactersMax - 1).toWellFormed()}…` : text
}
