const startMark = '# Export of flags-mesh. Its last line marks the end.'
const endMark = '# End of the export'

/**
 * Adds a first and a last line to an export in YAML. Without them, a file that a full disk or an interrupted copy cut
 * between two flags would be a valid document.
 */
export function withMarks(yaml: string): string {
  return `${startMark}\n${yaml}${endMark}\n`
}

/** Returns why an export is incomplete. Accepts files without a first mark, such as those of earlier releases. */
export function findCut(text: string): string | undefined {
  const count = (mark: string) => text.split(/\r?\n|\r/).filter((line) => line.trim() === mark).length
  if (!text.includes(startMark) || count(startMark) <= count(endMark)) return undefined
  return `is incomplete: its last line "${endMark}" is missing. Export it again. If it has all flags, remove its first line`
}
