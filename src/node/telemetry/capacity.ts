import type { Logger } from 'pino'
import type { LogSize } from '../../catalog/audit-log/change-log.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { estimateMemory, fittingRulesetBytes } from '../../http/transport/memory.ts'

/** Warn before the ruleset reaches 90%, where the node starts rejecting new flags. */
const warnedShare = 0.8

/** Returns the used share of the limit that the audit log reaches first. */
function logShare({ entries, entriesMax, bytes, bytesMax }: LogSize): number {
  return Math.max(entries / entriesMax, bytes / bytesMax)
}

/** Returns a hint before the audit log loses entries. */
export function auditLogHints(size: LogSize): readonly string[] {
  const share = logShare(size)
  if (share <= warnedShare) return []
  const option = share === size.entries / size.entriesMax ? '--log-entries-max' : '--log-mb-max'
  const state = share < 1 ? `${Math.floor(100 * share)} % full, and will lose` : 'full, and loses'
  return [
    `the audit log is ${state} its oldest entries before --log-days: save it with flags-mesh audit export, or increase ${option} on all nodes`,
  ]
}

/** Returns a hint if the ruleset does not fit into this node with all kinds of clients. */
export function memoryHints(rulesetBytes: number, memoryBytes: number): readonly string[] {
  if (rulesetBytes <= fittingRulesetBytes(memoryBytes)) return []
  const [needed, present] = [estimateMemory(rulesetBytes), memoryBytes].map((bytes) => Math.ceil(bytes / 2 ** 20))
  return [
    `the flags may need ${needed} MB of memory with third-party SDKs, and this node has ${present} MB: give it more memory, or delete unused flags`,
  ]
}

/** Warns once when the ruleset or the audit log is nearly full, and not again until it has shrunk. */
export function watchCapacity(
  catalog: Pick<Catalog, 'log' | 'ruleset' | 'rulesetBytesMax' | 'onChange'>,
  logger: Pick<Logger, 'warn'>,
): void {
  const { log, ruleset, rulesetBytesMax } = catalog
  const watch = (shareOf: () => number, warn: () => void) => {
    let isWarned = false
    const check = () => {
      const isLarge = shareOf() > warnedShare
      if (isLarge && !isWarned) warn()
      isWarned = isLarge
    }
    check()
    catalog.onChange(check)
  }
  watch(
    () => ruleset.bytes() / rulesetBytesMax(),
    () => {
      const bytes = ruleset.bytes()
      const bytesMax = rulesetBytesMax()
      if (bytes > bytesMax) logger.warn({ bytes, bytesMax }, 'ruleset exceeds its limit')
      else logger.warn({ bytes, bytesMax }, 'ruleset is nearly full')
    },
  )
  watch(
    () => logShare(log.size()),
    () => logger.warn(log.size(), 'audit log is nearly full'),
  )
}
