import { quoteForShell } from '../../base/text/quote-for-shell.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { findFalseVariation } from '../../evaluation/model/served.ts'

export function describeMissingOffVariation(flag: Flag, environment: string | undefined): string {
  const command = [
    `flags-mesh set ${quoteForShell(flag.key)} offVariation=${quoteForShell(findFalseVariation(flag) ?? 'NAME')}`,
    ...(flag.namespace === 'default' ? [] : ['-n', flag.namespace]),
    ...(environment === undefined ? [] : ['-e', environment]),
  ]
  return `${flag.key} has no off variation, so applications will use the default value in their code. To set one, run ${command.join(' ')}`
}
