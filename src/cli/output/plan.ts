import type { PlanLine } from '../../authoring/description/describe-schedule.ts'
import { printable } from '../../base/text/printable.ts'
import { formatTable } from './table.ts'

/** Formats the steps and the guards of a release below a heading. */
export function formatPlan(key: string, environment: string, lines: readonly PlanLine[]): string {
  const rows = lines.map(({ label, text }) => ['', label, text])
  return `${printable(`Plan for ${key} in ${environment}:`)}\n${formatTable(rows)}`
}
