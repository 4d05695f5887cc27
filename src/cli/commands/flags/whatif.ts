import type { Command } from 'commander'
import { toFlagPatch } from '../../../evaluation/model/effective-settings.ts'
import { warnOfImpliedDefault } from '../../connection/read-environments.ts'
import { addConnectionOptions, type Start } from '../../connection/session.ts'
import { readContexts } from '../../input/contexts.ts'
import { parsePatch } from '../../input/parse-patch.ts'
import { formatWriteWarnings } from '../../output/format-write-warnings.ts'
import { formatTable } from '../../output/table.ts'
import { isSharedByAll, readChangedFlagType } from './patch.ts'

interface WhatIfResponse {
  readonly changed: number
  readonly fault?: string
  readonly results: readonly {
    readonly context: { readonly targetingKey?: string }
    readonly before: Outcome | null
    readonly after: Outcome
    readonly changes: boolean
  }[]
}

interface Outcome {
  readonly value: unknown
  readonly reason: string
}

/** `whatif`: lists contexts that would get another variation. */
export function addWhatIfCommand(program: Command, start: Start): void {
  const command = program
    .command('whatif')
    .argument('<key>', 'flag key')
    .argument('<settings...>', 'the changes, such as offVariation=on')
    .requiredOption('--contexts <file>', 'JSON or JSON Lines file of contexts, or - for stdin')
    .description('preview which users would get a different variation after a change')
  addConnectionOptions(command, 'namespace', 'environment').action(
    start(async (session, key: string, settings: readonly string[], { contexts: file }: { contexts: string }) => {
      const { api, namespace, environment, print } = session
      const settled = parsePatch(settings, await readChangedFlagType(session, key, settings), session.warn)
      const patch = isSharedByAll(settled) ? settled : toFlagPatch(environment, settled)
      const body = JSON.stringify({ key, patch, contexts: await readContexts(file) })
      const response = await api.request({ method: 'POST', path: '/whatif', query: { namespace, environment }, body })
      await print(response, () => describe(response as WhatIfResponse))
      await warnOfImpliedDefault(session)
    }),
  )
}

function describe(response: WhatIfResponse): string {
  const { changed, results, fault } = response
  const shown = ({ value, reason }: Outcome) => `${JSON.stringify(value)} (${reason})`
  const rows = results
    .filter(({ changes }) => changes)
    .map(({ context, before, after }) => [
      context.targetingKey ?? JSON.stringify(context),
      before ? shown(before) : 'nothing',
      shown(after),
    ])
  const table = rows.length === 0 ? '' : formatTable([['SUBJECT', 'NOW', 'THEN'], ...rows])
  const faulty = fault === undefined ? '' : `Cannot evaluate the changed flag: ${fault}\n`
  return `${table}${changed} of ${results.length} users would get another variation.\n${faulty}${formatWriteWarnings(response)}`
}
