import type { Command } from 'commander'
import { abbreviateList } from '../../../base/text/list-text.ts'
import { withMarks } from '../../../formats/export-marks.ts'
import { addConnectionOptions, type Start, toYaml } from '../../connection/session.ts'
import { replaceFile } from '../../output/replace-file.ts'

interface RulesetDocument {
  readonly flags: readonly { readonly namespace: string }[]
  readonly segments: readonly { readonly namespace: string }[]
}

interface ExportOptions {
  readonly output?: string
  readonly at?: string
}

/** `export [FILE]`. */
export function addExportCommand(program: Command, start: Start): void {
  const command = program
    .command('export')
    .argument('[file]', 'output file, in YAML if its name ends in .yaml (default: stdout)')
    .description('export all flags and segments to a file that import and apply can read')
  command.option('--at <time>', 'export the state at an earlier time, such as 2027-01-31T14:00:00Z')
  addConnectionOptions(command, 'namespaces').action(
    start(async ({ api, namespace, print, terminal }, file: string | undefined, { output, at }: ExportOptions) => {
      const query = { namespace, at }
      const document = (await api.request({ method: 'GET', path: '/export', query })) as RulesetDocument
      const json = `${JSON.stringify(document, null, 2)}\n`
      const isYaml = file === undefined || file === '-' ? output === 'yaml' : /\.ya?ml$/i.test(file)
      const content = isYaml ? withMarks(await toYaml(document)) : json
      if (file === undefined || file === '-') return terminal.out(content)
      await replaceFile(file, content)
      const counts = { flags: document.flags.length, segments: document.segments.length }
      const found = `${quantity(counts.flags, 'flag')} and ${quantity(counts.segments, 'segment')}`
      const names = [...new Set([...document.flags, ...document.segments].map((one) => one.namespace))]
      const several = names.length > 1 ? ` of the namespaces ${abbreviateList(names, 10)}` : ''
      // The namespace can come from a variable or a profile.
      terminal.err(`Wrote ${found}${namespace ? ` of the namespace ${namespace}` : several} to ${file}.\n`)
      await print({ file, ...counts }, () => '')
    }),
  )
}

function quantity(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}
