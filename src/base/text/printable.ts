/** Control characters, and marks that change the direction of the text after them. */
const hidden = /[\p{Cc}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu
const named: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' }

/** Makes user input safe for a terminal by escaping anything that could move the cursor or fake a new line. */
export function printable(text: string): string {
  return text.replace(hidden, (character) => {
    return named[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
  })
}

// The annotation keeps it out of the dashboard, which would create it on every load.
const characters = /* @__PURE__ */ new Intl.Segmenter()
/** Characters that take two columns: pictures, and the scripts of East Asia (Unicode Standard Annex 11). */
const wide =
  /\p{Emoji_Presentation}|\ufe0f|[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff01-\uff60\uffe0-\uffe6]|[\u{20000}-\u{3fffd}]/u

/** Returns a string's width in terminal columns. */
export function measureWidth(text: string): number {
  if (/^[\x20-\x7e]*$/.test(text)) return text.length
  return [...characters.segment(text)].reduce((sum, { segment }) => sum + (wide.test(segment) ? 2 : 1), 0)
}
