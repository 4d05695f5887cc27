/** Before `init`, and in earlier releases, an import stores a differing segment as a fork, `KEY.ENVIRONMENT`. */
export function toForkKey(key: string, environment: string, number = 1): string {
  return `${key}.${environment}${number > 1 ? `-${number}` : ''}`
}

/** Returns the key that a fork had in its file, or undefined if the segment is not a fork for this environment. */
export function parseForkKey(key: string, environment: string): string | undefined {
  const suffix = `.${environment}`
  return [key, key.replace(/-\d{1,9}$/, '')].find((name) => name.endsWith(suffix))?.slice(0, -suffix.length)
}
