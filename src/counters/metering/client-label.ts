/** Separates the parts of a label. Headers cannot contain it. */
const separator = '\n'

export function joinClientLabel(userAgent: string | undefined, service: string): string {
  return `${userAgent ?? ''}${separator}${service}`
}

/** Separates the parts of a `buildClientLabel`. */
export function parseClientLabel(label: string): { readonly userAgent: string | undefined; readonly service?: string } {
  const at = label.indexOf(separator)
  return at < 0 ? { userAgent: label } : { userAgent: label.slice(0, at) || undefined, service: label.slice(at + 1) }
}
