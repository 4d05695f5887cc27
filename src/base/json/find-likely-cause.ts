/**
 * Diagnoses copy-and-paste errors, for which parsers report the wrong position or only a symptom. The message ends with
 * what to do next.
 */
export function findLikelyCause(text: string): string | undefined {
  if (/^\s*```/.test(text)) return 'it begins with ```, a Markdown code fence. Remove the lines with ```'
  if (/^\s*\{\\rtf/.test(text)) return 'it is RTF. Save it as plain text'
  if (/^\s*\/[/*]/.test(text)) return 'it begins with a JavaScript-style comment. Remove the comment'
  const first = text.split(/\r?\n/, 100).find((line) => !/^\s*(?:#|$)/.test(line)) ?? ''
  if (/^(?:\[[\w."-]+\]\s*$|[\w."-]+ ?= ?\S)/.test(first)) return 'it looks like TOML. Save it as YAML or JSON'
  const space = /(?:^[ -]{0,20}|:)[\u00a0\u202f\u3000]/m.exec(text)
  if (!space) return undefined
  return `line ${lineAt(text, space.index)} contains a no-break space or a wide space. Replace it with a normal space`
}

/** Characters of the largest text that is searched for causes. */
const searchedMax = 1_000_000

/** Like `findLikelyCause`, but also detects syntax from JavaScript, JSON with comments and word processors. */
export function findLikelyJsonCause(text: string): string | undefined {
  if (text.length > searchedMax) return undefined
  const cause = findLikelyCause(text)
  if (cause !== undefined) return cause
  // The closing quote is optional, so that the time is linear.
  const withoutTexts = text.replaceAll(/"(?:[^"\\\r\n]|\\.)*"?/g, '""')
  const found = /(,)(?=\s*[}\]])|(\/[/*])|[\u201c\u201d\u201e]/.exec(withoutTexts)
  if (!found) return undefined
  const [, comma, comment] = found
  const line = `line ${lineAt(withoutTexts, found.index)}`
  if (comma) return `${line} has a comma after the last item. Remove the comma`
  if (comment) return `${line} contains a comment. Remove the comment`
  return `${line} contains a curly quote. Replace it with "`
}

/** Returns the 1-based line number of a position. */
export function lineAt(text: string, at: number): number {
  return text.slice(0, at).split(/\r\n?|\n/).length
}
