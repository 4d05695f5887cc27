import { printable } from '../../../base/text/printable.ts'

/** Returns one paragraph for each warning, below a table. Responses of earlier releases have no `warnings`. */
export function describeWarnings(warnings: readonly string[] = []): string {
  return warnings.map((warning) => `\nWarning: ${printable(warning)}\n`).join('')
}
