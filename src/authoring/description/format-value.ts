/** Characters that are invisible or look like a space, except for those that join emoji. */
const invisible =
  /(?<![\p{Extended_Pictographic}\p{Emoji_Modifier}]\ufe0f?)[\u200d\ufe0f]|(?![\u200d\ufe0f ])[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}]/gu
const escaped = (text: string) => text.replace(/./gsu, (one) => `\\u{${(one.codePointAt(0) as number).toString(16)}}`)

/**
 * Formats JSON so that different strings never look alike. It escapes invisible characters, and combining accents that
 * have a precomposed form.
 */
export function formatValue(value: unknown): string {
  const text = (JSON.stringify(value) ?? 'nothing').replace(invisible, escaped)
  return text === text.normalize('NFC') ? text : text.replace(/\p{M}/gu, escaped)
}

/** Leaves a name unquoted unless it could be confused with the surrounding words. */
export function formatName(name: string): string {
  return /^[\p{L}\p{N}_$][\p{L}\p{N}_.:/@$+-]*$/u.test(name) && name === name.normalize('NFC')
    ? name
    : formatValue(name)
}
