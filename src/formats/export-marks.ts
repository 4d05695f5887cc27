const startMark = '# Export of flags-mesh. Its last line marks the end.'
const flagsEndMark = '# End of the flags'
const endMark = '# End of the export'

/**
 * Adds marker lines to a YAML export: at the start, after the flags and at the end. Without them, a file truncated
 * between two flags by a full disk or an interrupted copy would still be valid.
 */
export function withMarks(yaml: string): string {
  return `${startMark}\n${yaml.replace(/^segments:/m, `${flagsEndMark}\n$&`)}${endMark}\n`
}

/** Returns why an export is incomplete. Accepts files without a first mark, such as those of earlier releases. */
export function detectTruncation(text: string): string | undefined {
  if (!text.includes(startMark)) return undefined
  const lines = splitLines(text)
  const count = (mark: string) => lines.filter((line) => line === mark).length
  if (count(startMark) <= count(endMark) + countWithoutSegments(lines)) return undefined
  return `is incomplete: its last line "${endMark}" is missing. Export it again. If it has all flags, remove its first line`
}

/** True for an export that ends with its last flag. A script has removed its segments, or it was cut there. */
export function lacksSegments(text: string): boolean {
  return text.includes(startMark) && countWithoutSegments(splitLines(text)) > 0
}

/** The warning for an export that ends before its segments. */
export const lacksSegmentsWarning = `the export ends before its segments: if that is intended, add the line "${endMark}"`

/** The error for such an export if the import would delete segments. */
export const lacksSegmentsError = `The export ends before its segments, which would be deleted. Nothing was changed. If that is intended, add the line "${endMark}".`

function countWithoutSegments(lines: readonly string[]): number {
  const isEnd = (line: string | undefined) => line === undefined || line === '---' || line === startMark
  return lines.filter((line, index) => line === flagsEndMark && isEnd(lines[index + 1])).length
}

function splitLines(text: string): readonly string[] {
  return text.split(/[\r\n]/).flatMap((line) => line.trim() || [])
}
