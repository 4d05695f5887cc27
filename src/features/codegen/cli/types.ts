import { existsSync, readFileSync } from 'node:fs'
import type { Command } from 'commander'
import { CommandError } from '../../../cli/command-error.ts'
import { addConnectionOptions, type Start } from '../../../cli/connection/session.ts'
import { replaceFile } from '../../../cli/output/replace-file.ts'
import type { FlagDefinition } from '../../../evaluation/model/model.ts'
import { hasTag } from '../../../evaluation/model/tags.ts'
import { type DeclaredFlag, declareFlags } from './declare-flags.ts'

interface TypesOptions {
  readonly check?: boolean
  readonly prefix?: string
  readonly tag?: string
}

/** `types [FILE]`: writes the flags as TypeScript types, so that the compiler rejects unknown keys. */
export function addTypesCommand(program: Command, start: Start): void {
  const command = program
    .command('types')
    .argument('[file]', 'output file, or - for stdout', 'flags.d.ts')
    .description('generate TypeScript types for FlagsClient<Flags>')
    .option('--prefix <text>', 'only flags whose keys have this prefix')
    .option('--tag <name>', 'only flags with this tag')
    .option('--check', 'only check; exit code 1 if the file is outdated')
  addConnectionOptions(command, 'namespace').action(
    start(
      async ({ api, namespace, print, terminal }, file: string, { check = false, prefix = '', tag }: TypesOptions) => {
        const response = await api.request({ method: 'GET', path: '/ruleset', query: { namespace, prefix, tag } })
        const all = (response as { readonly flags: readonly (DeclaredFlag & Pick<FlagDefinition, 'tags'>)[] }).flags
        // The response also contains the flags on which the others depend.
        const flags = all.filter((flag) => flag.key.startsWith(prefix) && (tag === undefined || hasTag(flag, tag)))
        const declared = declareFlags(flags)
        if (file === '-') return terminal.out(declared)
        // Git on Windows changes the line ends.
        const isCurrent = existsSync(file) && readFileSync(file, 'utf8').replaceAll('\r\n', '\n') === declared
        if (check && !isCurrent) throw new CommandError(`${file} is out of date: run flags-mesh types ${file}.`)
        if (!isCurrent) await replaceFile(file, declared)
        terminal.err(isCurrent ? `${file} is up to date.\n` : `Wrote the types of ${flags.length} flags to ${file}.\n`)
        await print({ file, flags: flags.length, changed: !isCurrent }, () => '')
      },
    ),
  )
}
