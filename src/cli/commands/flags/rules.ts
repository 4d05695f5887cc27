import type { Command } from 'commander'
import { createSiblingRollout, findRuleIndex } from '../../../authoring/edits/rule-percentages.ts'
import { defaultEnvironment, getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import { findNewRuleIndex, isExistingUsersRule } from '../../../evaluation/model/existing-users.ts'
import type { Flag, Serve, Rule as StoredRule, Targeting } from '../../../evaluation/model/model.ts'
import { createPercentageServe } from '../../../evaluation/model/values/percentage.ts'
import { sameJson } from '../../../evaluation/model/values/same-json.ts'
import { CommandError } from '../../command-error.ts'
import { buildApiPath } from '../../connection/api-client.ts'
import { DryRunOption } from '../../connection/dry-run.ts'
import { editFlag } from '../../connection/edit-flags.ts'
import {
  addConnectionOptions,
  formatScopeOptions,
  reasonOption,
  type Session,
  type Start,
  toYaml,
} from '../../connection/session.ts'
import { findConditionMistakes, parseCondition } from '../../input/parse-condition.ts'
import { readPercentage } from '../../input/read-percentage.ts'
import { formatWriteWarnings } from '../../output/format-write-warnings.ts'
import { onlyOption, patchOthers } from './only-option.ts'

interface Rule {
  readonly id?: string
  readonly if: unknown
  readonly serve: unknown
}

interface AddOptions {
  readonly id?: string
  readonly if: readonly string[]
  readonly serve: string
  readonly percentage?: string
  readonly first?: boolean
  readonly only?: boolean
  readonly reason?: string
}

const example = `
Example: release to your staff first
  $ flags-mesh rule add checkout --if 'email endsWith @example.com' --serve on --only -e production
  $ flags-mesh on checkout -e production

Example: release to a quarter of Germany, and later to half
  $ flags-mesh rule add checkout --id germany --if 'country eq DE' --serve on --percentage 25 -e production
  $ flags-mesh rollout checkout 50 --rule germany -e production`

/** `rule list`, `rule add` and `rule remove`. */
export function addRuleCommands(program: Command, start: Start): void {
  const rule = program.command('rule').description('show and change targeting rules')
  const about = (name: string, description: string) =>
    addConnectionOptions(
      rule.command(name).argument('<flag>', 'flag key').description(description),
      'namespace',
      'environment',
    )

  about('list', "list a flag's rules in order").action(
    start(async (session, key: string) => {
      const rules = await read(session, key)
      const numbered = await Promise.all(rules.map(async (one, index) => `# ${index + 1}\n${await toYaml([one])}`))
      await session.print({ rules }, () => numbered.join('') || `${key} has no rules.\n`)
    }),
  )

  about('add', 'add a rule; the first one that matches applies')
    .requiredOption('--if <conditions...>', 'such as "country in DE,AT" or "segment beta", or JSON; all must match')
    .requiredOption('--serve <variation>', 'what the rule serves')
    .option('--percentage <percent>', 'serve it to this share of the matching users, and the off variation to the rest')
    .option('--id <name>', 'rule ID, shown in evaluations and used by rule remove')
    .option('--first', 'insert before the other rules')
    .addOption(onlyOption())
    .addHelpText('after', example)
    .addOption(new DryRunOption())
    .addOption(reasonOption())
    .action(
      start((session, named: string, options: AddOptions) =>
        editFlag(session, named, async (flag, conditional) => {
          const { key } = flag
          const rules = listRules(flag, session)
          const conditions = options.if.map((text) => parseCondition(text, rules))
          const condition = conditions.length === 1 ? conditions[0] : { all: conditions }
          const { id, first, reason } = options
          for (const mistake of new Set(options.if.flatMap((text) => findConditionMistakes(text, rules))))
            session.warn(mistake)
          const added: Rule = {
            ...(id !== undefined && { id }),
            if: condition,
            serve: buildServe(flag, session, options),
          }
          // People repeat the command with `--only` after its warning.
          if (options.only && !first && rules.some((rule) => sameJson({ ...rule, id }, { ...added, id }))) {
            const message = `${key} already has this rule, and now leaves everyone else off`
            return write(conditional, key, { rules, ...patchOthers(session, flag, options), reason, message })
          }
          const place = first ? 0 : findNewRuleIndex(rules as readonly StoredRule[])
          const kept =
            !first && (rules as readonly StoredRule[]).slice(place).some(isExistingUsersRule)
              ? ', before the rules that keep existing users'
              : ''
          await write(conditional, key, {
            rules: rules.toSpliced(place, 0, added),
            ...patchOthers(session, flag, options, place),
            reason,
            message: `Added rule ${place + 1} to ${key}${kept}`,
          })
        }),
      ),
    )

  about('remove', 'remove a rule')
    .argument('<rule>', 'number or ID from flags-mesh rule list')
    .addOption(new DryRunOption())
    .addOption(reasonOption())
    .action(
      start((session, named: string, id: string, { reason }: { reason?: string }) =>
        editFlag(session, named, async (flag, conditional) => {
          const { key } = flag
          const rules = listRules(flag, session)
          const at = findRuleIndex(rules, id)
          const left = rules.filter((_, index) => index !== at)
          if (left.length === rules.length)
            throw new CommandError(
              `${key} has no rule ${id}: see flags-mesh rule list ${key}${formatScopeOptions(session)}.`,
            )
          await write(conditional, key, { rules: left, reason, message: `Removed rule ${id} of ${key}` })
        }),
      ),
    )
}

function buildServe(
  flag: Flag,
  { environment = defaultEnvironment }: Session,
  { serve, percentage }: AddOptions,
): Serve {
  if (percentage === undefined) return { variation: serve }
  const { targeting } = getEffectiveSettings(flag, environment)
  const names = Object.keys(flag.variations)
  if (!names.includes(serve)) throw new CommandError(`${flag.key} has no variation ${serve}, only ${names.join(', ')}.`)
  const split = createPercentageServe(readPercentage(percentage), names, targeting, serve)
  if (typeof split === 'string')
    throw new CommandError(
      `${flag.key} has no off variation for the rest of these users. Add the rule without --percentage, then give each variation its share with rollout --rule.`,
    )
  return { rollout: createSiblingRollout(split.rollout.weights, targeting) }
}

async function read(session: Session, key: string): Promise<readonly Rule[]> {
  const { api, namespace, environment } = session
  const path = buildApiPath('flags', key)
  const flag = await api.request({ method: 'GET', path, query: { namespace, environment } })
  return (flag as Flag).rules ?? []
}

function listRules(flag: Flag, { environment = defaultEnvironment }: Session): readonly Rule[] {
  return getEffectiveSettings(flag, environment).targeting.rules ?? []
}

interface Writing extends Pick<Targeting, 'fallthrough'> {
  readonly rules: readonly Rule[]
  readonly reason: string | undefined
  readonly message: string
}

async function write(session: Session, key: string, { reason, message, ...patch }: Writing): Promise<void> {
  const { api, namespace, environment, print } = session
  const path = buildApiPath('flags', key)
  const query = { namespace, environment, reason }
  const request = { method: 'PATCH', path, query, body: JSON.stringify(patch) } as const
  const flag = (await api.request(request)) as Flag
  await print(flag, () => `${message}.\n${formatWriteWarnings(flag, environment)}`)
}
