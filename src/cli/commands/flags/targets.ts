import type { Command } from 'commander'
import { parseList } from '../../../base/text/list-text.ts'
import { UsageError } from '../../../config/option-parser.ts'
import { defaultEnvironment, getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { CommandError } from '../../command-error.ts'
import { buildApiPath } from '../../connection/api-client.ts'
import { DryRunOption } from '../../connection/dry-run.ts'
import { editFlag } from '../../connection/edit-flags.ts'
import { addConnectionOptions, formatScopeOptions, reasonOption, type Start } from '../../connection/session.ts'
import { formatEnvironmentSuffix } from '../../output/change-text.ts'
import { formatWriteWarnings } from '../../output/format-write-warnings.ts'
import { onlyOption, patchOthers } from './only-option.ts'

interface TargetOptions {
  readonly serve?: string
  readonly remove?: boolean
  readonly only?: boolean
  readonly by: string
  readonly reason?: string
}

/** `target`. */
export function addTargetCommand(program: Command, start: Start): void {
  const command = program
    .command('target')
    .description('serve a variation to individual users, ahead of all rules')
    .argument('<key>', 'flag key')
    .argument('<users...>', 'their targeting keys')
    .option('--serve <variation>', 'variation to serve them')
    .addOption(onlyOption().conflicts('remove'))
    .option('--remove', 'stop targeting them, so that the rules apply again')
    .option('--by <attribute>', 'identify them by another attribute', 'targetingKey')
    .addOption(new DryRunOption())
    .addOption(reasonOption())
  addConnectionOptions(command, 'namespace', 'environment').action(
    start(
      async (session, given: string, named: readonly string[], { serve, only, remove, by, reason }: TargetOptions) => {
        if ((serve === undefined) === (remove === undefined)) throw new UsageError('Set --serve or --remove.')
        const users = named.flatMap(parseList)
        if (users.length === 0) throw new UsageError('Name at least one user.')
        await editFlag(session, given, async (flag, { api, namespace, environment, print }) => {
          const { key } = flag
          const path = buildApiPath('flags', key)
          const { overrides = {} } = getEffectiveSettings(flag, environment ?? defaultEnvironment).targeting
          const held = overrides[by] ?? {}
          const missing = remove ? users.filter((user) => !Object.hasOwn(held, user)) : []
          if (missing.length > 0)
            throw new CommandError(
              `${key} has no target ${missing.join(', ')}: see flags-mesh get ${key}${formatScopeOptions(session)}.`,
            )
          // An environment does not inherit single users, so the patch contains all of them. Null removes one.
          const changed = { ...held, ...Object.fromEntries(users.map((user) => [user, serve ?? null])) }
          const isEmpty = Object.values(changed).every((variation) => variation === null)
          const isLast = isEmpty && Object.keys(overrides).every((attribute) => attribute === by)
          // Without a value of its own, an environment would inherit the targets of the default one.
          const isInheriting =
            (environment ?? defaultEnvironment) !== defaultEnvironment && flag.overrides !== undefined
          const targets = isLast && !isInheriting ? null : { ...overrides, [by]: isEmpty ? null : changed }
          const replacesTarget = users.some((user) => Object.hasOwn(held, user) && held[user] !== serve)
          const others = serve !== undefined && (only || !replacesTarget) && patchOthers(session, flag, { serve, only })
          const body = JSON.stringify({ overrides: targets, ...others })
          const query = { namespace, environment, reason }
          const response = (await api.request({ method: 'PATCH', path, query, body })) as Flag
          const effect =
            serve === undefined
              ? `Removed ${users.join(', ')} from the targets of ${key}`
              : `Set ${key} to ${serve} for ${users.join(', ')}`
          await print(
            response,
            () => `${effect}${formatEnvironmentSuffix(environment)}.\n${formatWriteWarnings(response, environment)}`,
          )
        })
      },
    ),
  )
}
