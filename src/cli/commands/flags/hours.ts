import type { Command } from 'commander'
import { withWeeklyHours } from '../../../authoring/edits/weekly-hours.ts'
import { parseList } from '../../../base/text/list-text.ts'
import { UsageError } from '../../../config/option-parser.ts'
import { defaultEnvironment, getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import type { Flag, TimeWindow } from '../../../evaluation/model/model.ts'
import { weekdays } from '../../../evaluation/model/names.ts'
import { CommandError } from '../../command-error.ts'
import { buildApiPath } from '../../connection/api-client.ts'
import { DryRunOption } from '../../connection/dry-run.ts'
import { editFlag } from '../../connection/edit-flags.ts'
import { addConnectionOptions, reasonOption, type Start } from '../../connection/session.ts'
import { formatWriteWarnings } from '../../output/format-write-warnings.ts'

interface HoursOptions {
  readonly days?: string
  readonly timeZone?: string
  readonly always?: boolean
  readonly reason?: string
}

/** `hours KEY 09:00-17:00`. */
export function addHoursCommand(program: Command, start: Start): void {
  const hours = program
    .command('hours')
    .argument('<key>', 'flag key')
    .argument('[hours]', 'such as 09:00-17:00 (default: the whole day)')
    .description('serve the off variation outside weekly hours')
    .option('--days <names>', 'such as mon-fri or sat,sun (default: every day)')
    .option('--time-zone <name>', 'such as Europe/Berlin (default: UTC)')
    .option('--always', 'remove the hours')
    .addOption(new DryRunOption())
    .addOption(reasonOption())
  addConnectionOptions(hours, 'namespace', 'environment').action(
    start(async (session, named: string, time: string | undefined, options: HoursOptions) => {
      const { days, timeZone, always, reason } = options
      if (!time && !days && !always) throw new UsageError('Set hours such as 09:00-17:00, --days or --always.')
      if (time && always) throw new UsageError('--always removes the hours. Omit it to set some.')
      const ends = /^(\d{1,2}:\d\d) ?[-\u2013] ?(\d{1,2}:\d\d)$/.exec(time?.trim() ?? '') ?? []
      const [from, to] = ends.slice(1).map((end) => end.padStart(5, '0'))
      if (time && !to) throw new UsageError(`Expected hours like 09:00-17:00, not ${time}.`)
      await editFlag(session, named, async (flag, { api, namespace, environment, print }) => {
        const { key } = flag
        const path = buildApiPath('flags', key)
        const { rules, offVariation } = getEffectiveSettings(flag, environment ?? defaultEnvironment).targeting
        if (offVariation === undefined) throw new CommandError(`${key} has no off variation: set offVariation first.`)
        const window = { from, to, ...(days && { days: parseDays(days) }), ...(timeZone && { timeZone }) } as TimeWindow
        const body = JSON.stringify({ rules: withWeeklyHours(rules, always ? undefined : window, offVariation) })
        const query = { namespace, environment, reason }
        const changed = (await api.request({ method: 'PATCH', path, query, body })) as Flag
        const when = always ? 'at all times' : `${days ?? 'every day'} ${time ?? '00:00-24:00'} ${timeZone ?? 'UTC'}`
        await print(changed, () => `${key} follows its rules ${when}.\n${formatWriteWarnings(changed, environment)}`)
      })
    }),
  )
}

const dayNames = ['sunday', 'monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday'] as const

/** Parses `mon,Wednesday` and `mon-fri`. Throws UsageError. */
function parseDays(text: string): readonly string[] {
  const days = parseList(text.toLowerCase()).flatMap((range) => {
    const ends = range
      .split(/ ?[-\u2013] ?/)
      .map((name) => dayNames.findIndex((day) => name.length > 2 && day.startsWith(name)))
    const [first = -1, last = first] = ends
    if (ends.length > 2 || ends.includes(-1))
      throw new UsageError(`Expected days like mon,tue or mon-fri, not ${range}.`)
    const length = ((last - first + 7) % 7) + 1
    return Array.from({ length }, (_, index) => weekdays[(first + index) % 7] as string)
  })
  return [...new Set(days)]
}
