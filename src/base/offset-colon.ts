/** Converts the offset of a time from `+0100`, as `date` and `strftime` print it, to `+01:00`. Keeps other texts. */
export function withOffsetColon(text: string): string {
  return text.replace(/^(\d{4}-\d\d-\d\d[Tt ][\d:.]+[+-]\d\d)(\d\d)$/, '$1:$2')
}
