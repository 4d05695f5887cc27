import { CommandError, RejectedError } from '../../command-error.ts'
import type { ImportDocument, ImportPart } from '../../input/split-import.ts'
import { type ImportReport, mergeReports, subtractReport } from '../../output/import-report.ts'
import type { Terminal } from '../../output/terminal.ts'

export interface Imported {
  readonly report: ImportReport
  /** The version that `flags-mesh undo` accepts. Null if nothing changed. */
  readonly version: string | null
}

type Post = (document: ImportDocument, dryRun: boolean) => Promise<Imported>

/** Returns what an import of all parts would change. Throws RejectedError if a node would reject one of them. */
export async function planParts(parts: readonly ImportPart[], post: Post, terminal: Terminal): Promise<ImportReport> {
  if (parts.length > 1) terminal.err(`${describeSplit(parts)}\n`)
  const reports: ImportReport[] = []
  for (const part of parts) {
    const { report } = await checked(part, post)
    const hasNeeds = part.needs.flags.length + part.needs.segments.length > 0
    reports.push(hasNeeds ? subtractReport(report, (await post(part.needs, true)).report) : report)
  }
  return reports.reduce(mergeReports)
}

/**
 * Checks that the node would accept all parts, and then imports them in order. Prints how to undo each part, so that
 * the user can continue or roll back even if the command is killed.
 */
export async function writeParts(parts: readonly ImportPart[], post: Post, terminal: Terminal): Promise<ImportReport> {
  const say = (text: string) => terminal.err(`${text}\n`)
  const isSplit = parts.length > 1
  const total = parts.reduce((sum, part) => sum + countDefinitions(part), 0)
  if (isSplit) {
    say(describeSplit(parts))
    for (const part of parts) await checked(part, post)
  }
  const reports: ImportReport[] = []
  let stored = 0
  for (const part of parts) {
    try {
      const { flags, segments } = part
      const { report, version } = await post({ flags, segments }, false)
      reports.push(report)
      stored += countDefinitions(part)
      const undo = version ? `To undo it: flags-mesh undo ${version}` : 'It changed nothing.'
      if (isSplit) say(`Import ${reports.length} of ${parts.length} is complete. ${undo}`)
    } catch (error) {
      if (isSplit) say(describeRest(error, stored, total))
      throw named(error, part, stored > 0)
    }
  }
  return reports.reduce(mergeReports)
}

function describeSplit(parts: readonly ImportPart[]): string {
  return `The document is too large for one import, so it is split into ${parts.length} atomic imports.`
}

/** Says what the mesh has after a failure, and how to continue or return. */
function describeRest(error: unknown, stored: number, total: number): string {
  const isKnown = error instanceof RejectedError || (error instanceof CommandError && error.exitCode === 3)
  const next = 'If the node received the next import, it was applied in full. Check flags-mesh audit.'
  const advice = `Repeat the command to continue.${stored > 0 ? ' To return, undo the imports above, the last one first.' : ''}`
  return [`The cluster has ${stored} of the ${total} flags and segments.`, ...(isKnown ? [] : [next]), advice].join(
    '\n',
  )
}

function countDefinitions({ flags, segments }: ImportDocument): number {
  return flags.length + segments.length
}

async function checked(part: ImportPart, post: Post): Promise<Imported> {
  const { needs } = part
  const whole = { flags: [...needs.flags, ...part.flags], segments: [...needs.segments, ...part.segments] }
  return post(whole, true).catch((error) => {
    throw named(error, whole)
  })
}

/** Names the definitions instead of their positions in the part. */
function named(error: unknown, document: ImportDocument, isPartial = false): unknown {
  if (!(error instanceof RejectedError)) return error
  const issues = error.faults.map(({ path, message }) => {
    const [, section, index, rest = ''] = /^(flags|segments)\[(\d+)\](.*)$/s.exec(path) ?? []
    const { key } = (document[section as keyof ImportDocument]?.[Number(index)] ?? {}) as { readonly key?: string }
    return { path: key === undefined ? path : `${section}.${key}${rest}`, message }
  })
  const detail = isPartial ? `The next import failed, and the earlier ones remain. ${error.detail}` : error.detail
  return new RejectedError(error.status, detail, issues, error.code)
}
