/** Characters that are invisible or look like a space, except for those that join emoji. */
const invisible =
  /(?<![\p{Extended_Pictographic}\p{Emoji_Modifier}]\ufe0f?)[\u200d\ufe0f]|(?![\u200d\ufe0f ])[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}]/gu
const escaped = (text: string) => text.replace(/./gsu, (one) => `\\u{${(one.codePointAt(0) as number).toString(16)}}`)

/**
 * Returns JSON in which different texts look different: it escapes invisible characters, and accents that are separate
 * characters although a common one exists.
 */
export function valueText(value: unknown): string {
  const text = (JSON.stringify(value) ?? 'nothing').replace(invisible, escaped)
  return text === text.normalize('NFC') ? text : text.replace(/\p{M}/gu, escaped)
}

/** Returns a name as it is if it cannot be confused with the words around it. */
export function nameText(name: string): string {
  return /^[\p{L}\p{N}_$][\p{L}\p{N}_.:/@$+-]*$/u.test(name) && name === name.normalize('NFC') ? name : valueText(name)
}
