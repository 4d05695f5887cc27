import { type Command, InvalidArgumentError, Option } from 'commander'
import { withOffVariation } from '../../../authoring/edits/with-off-variation.ts'
import type { Flag, FlagDefinition } from '../../../evaluation/model/model.ts'
import { lacksSegmentsError } from '../../../formats/export-marks.ts'
import { CommandError, RejectedError } from '../../command-error.ts'
import { readDeclaredEnvironments } from '../../connection/read-environments.ts'
import { readPages } from '../../connection/read-pages.ts'
import { addConnectionOptions, parseCount, reasonOption, type Session, type Start } from '../../connection/session.ts'
import { requireConfirmation } from '../../input/confirm.ts'
import { type DefinitionFiles, readDefinitions } from '../../input/definition-files.ts'
import { useStoredForms } from '../../input/stored-forms.ts'
import { warningLines } from '../../output/format-write-warnings.ts'
import { countChanges, describeReport, type ImportReport } from '../../output/import-report.ts'

interface ApplyOptions {
  readonly file: string
  readonly prune?: boolean
  readonly threeWay?: boolean
  readonly prefer?: 'file' | 'cluster'
  readonly keepUnset?: boolean
  readonly turnOn?: boolean
  readonly dryRun?: boolean
  readonly reason?: string
  readonly yes?: boolean
}

/** `diff` and `apply`. `apply` writes exactly the plan that it showed, or nothing. */
export function addApplyCommands(program: Command, start: Start): void {
  const reading = (name: string, description: string) =>
    addConnectionOptions(program.command(name).description(description), 'namespace')
      .requiredOption('-f, --file <path>', 'a JSON or YAML file, a directory of them, or - for stdin')
      .addOption(
        new Option('--three-way', 'write only what changed in the files since the last three-way apply').conflicts(
          'keepUnset',
        ),
      )
      .addOption(
        new Option('--prefer <side>', 'with --three-way, the side that wins if both changed a setting').choices([
          'file',
          'cluster',
        ]),
      )
      .option('--prune', 'also delete flags and segments that have no file, in the namespaces that the files cover')
      .option('--keep-unset', 'keep any on/off state, rules and environments that the files leave out')
      .option('--turn-on', 'turn flags on as the files say, even after a kill switch (off --hold, an alert or a guard)')

  reading('diff', 'show what apply would change; exit code 2 if there is a difference')
    .option(
      '--exit-code <number>',
      'exit code to use if there are differences, such as 4, since 2 also means invalid usage',
      parseExitCode,
      2,
    )
    .action(
      start(async (session, options: ApplyOptions & { readonly exitCode: number }) => {
        const plan = await fetchPlan(session, await loadDefinitions(session, options), options)
        await session.print(plan, () => describeReport(plan, session.terminal))
        if (countChanges(plan) > 0)
          throw new CommandError(
            `The cluster differs from ${options.file === '-' ? 'standard input' : options.file}.`,
            options.exitCode,
          )
      }),
    )

  reading('apply', 'update the cluster to match the files, in one atomic write')
    .option('--dry-run', 'show the changes without writing them')
    .addOption(reasonOption())
    .option('--yes', 'skip the confirmation')
    .action(
      start(async (session, options: ApplyOptions) => {
        const files = await loadDefinitions(session, options)
        const plan = await fetchPlan(session, files, options)
        // Even without changes, the cluster has to remember the files as its base.
        if (options.threeWay && !options.dryRun && countChanges(plan) === 0)
          await post(session, files, { ...options, ifMatch: plan.plan })
        if (options.dryRun || countChanges(plan) === 0)
          return session.print(plan, () => describeReport(plan, session.terminal))
        session.printPlan(describeReport(plan, session.terminal))
        await requireConfirmation('Apply it?', session.terminal, options.yes)
        const written = await post(session, files, { ...options, ifMatch: plan.plan })
        // A switch-off can have overtaken the plan.
        const planned = new Set(plan.warnings?.map(({ message }) => message))
        const added = written.warnings?.filter(({ message }) => !planned.has(message)) ?? []
        await session.print(written, () => `Applied: ${countChanges(written)} changed.\n${warningLines(added)}`)
      }),
    )
}

/** Shells reserve the codes from 126. */
function parseExitCode(text: string): number {
  const code = parseCount(text)
  if (code > 125) throw new InvalidArgumentError('It must be at most 125.')
  return code
}

async function loadDefinitions(session: Session, { file, prune }: ApplyOptions): Promise<DefinitionFiles> {
  const files = await addOffVariations(session, await readDefinitions(file, session.namespace, { prune }))
  files.warnings.forEach(session.warn)
  await useStoredForms(session, files.document, files.ambiguous)
  return files
}

async function fetchPlan(session: Session, files: DefinitionFiles, options: ApplyOptions): Promise<ImportReport> {
  const plan = await post(session, files, { ...options, dryRun: true })
  if (files.lacksSegments && plan.segments.deleted > 0) throw new CommandError(lacksSegmentsError)
  return plan
}

async function post(
  { api, namespace }: Session,
  { document, placed }: DefinitionFiles,
  {
    prune,
    threeWay,
    prefer,
    keepUnset,
    turnOn,
    dryRun,
    reason,
    ifMatch,
  }: ApplyOptions & { readonly ifMatch?: string | undefined },
): Promise<ImportReport> {
  const query = {
    namespace,
    reason,
    format: 'flags',
    mode: prune ? 'replace' : 'merge',
    threeWay: threeWay ? 'true' : undefined,
    prefer,
    keepUnset: keepUnset ? 'true' : undefined,
    turnOn: turnOn ? 'true' : undefined,
    dryRun: dryRun ? 'true' : undefined,
  }
  const condition = ifMatch === undefined ? {} : { ifMatch }
  const request = { method: 'POST', path: '/import', query, body: JSON.stringify(document), ...condition } as const
  // Unlike `import --mode replace`, pruning only deletes whole flags and segments.
  const keepEnvironments = prune && !threeWay ? 'true' : undefined
  try {
    return (await api.request({ ...request, optionalQuery: { keepEnvironments } })) as ImportReport
  } catch (error) {
    throw error instanceof RejectedError ? error.with(error.faults.map(placed)) : error
  }
}

/**
 * Completes flagd and GO Feature Flag files as an import does. After `init`, each flag keeps its stored off variation
 * instead, because the declared environments inherit it, and these files cannot name them.
 */
async function addOffVariations(session: Session, files: DefinitionFiles): Promise<DefinitionFiles> {
  const { document, lackingOffVariation } = files
  if (lackingOffVariation.size === 0) return files
  const isInitialized = (await readDeclaredEnvironments(session)).length > 0
  const stored = isInitialized ? await readPages<Flag>(session.api, 'flags', { namespace: session.namespace }) : []
  const offVariations = new Map(stored.map(({ key, offVariation }) => [key, offVariation]))
  function complete(flag: FlagDefinition): FlagDefinition {
    if (!offVariations.has(flag.key)) return withOffVariation(flag)
    const offVariation = offVariations.get(flag.key)
    return offVariation !== undefined && Object.hasOwn(flag.variations, offVariation) ? { ...flag, offVariation } : flag
  }
  const flags = document.flags.map((flag) => (lackingOffVariation.has(flag) ? complete(flag as FlagDefinition) : flag))
  return { ...files, document: { ...document, flags } }
}
