/** Removes the quotes and carriage returns that programs keep when they read an env file without a shell. */
export function unquote(text: string): string {
  return text.trim().replace(/^(["'])(.*)\1$/s, '$2')
}
