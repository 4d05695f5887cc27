import { type Command, Option } from 'commander'
import { describeShares, describeSubjects, formatPercent } from '../../../authoring/description/settings-text.ts'
import { findRollout } from '../../../authoring/edits/keep-hashes.ts'
import { findBucket, findRuleIndex } from '../../../authoring/edits/rule-percentages.ts'
import { clusterNow } from '../../../base/cluster-clock.ts'
import { parseList } from '../../../base/text/list-text.ts'
import { printable } from '../../../base/text/printable.ts'
import { UsageError } from '../../../config/option-parser.ts'
import { getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import { assignedAttribute } from '../../../evaluation/model/existing-users.ts'
import type { FlagDefinition, FlagType, Rule } from '../../../evaluation/model/model.ts'
import { bucketsCount } from '../../../evaluation/model/names.ts'
import { findDefaultRollout, resolveDefaultResult, resolveWeights } from '../../../evaluation/model/served.ts'
import { toBasisPoints, toPercent } from '../../../evaluation/model/values/percentage.ts'
import { typeOfValues } from '../../../evaluation/model/values/typed-values.ts'
import { weightWithoutSubject } from '../../../evaluation/model/without-subject.ts'
import { CommandError, RejectedError } from '../../command-error.ts'
import { buildApiPath } from '../../connection/api-client.ts'
import { DryRunOption } from '../../connection/dry-run.ts'
import { readFlagsByKey } from '../../connection/read-pages.ts'
import { addConnectionOptions, formerYesOption, reasonOption, type Start } from '../../connection/session.ts'
import { multipleValues, parseVariationValue, splitSetting, type Warn } from '../../input/parse-patch.ts'
import { readPercentage } from '../../input/read-percentage.ts'
import { parseLater } from '../../input/time-options.ts'
import { describeCanceledSchedule, formatEnvironmentSuffix, formatTimeSuffix } from '../../output/change-text.ts'
import { formatWriteWarnings } from '../../output/format-write-warnings.ts'

interface CreateOptions {
  readonly type?: FlagType
  readonly variation?: readonly string[]
  readonly description?: string
  readonly owner?: string
  readonly tag?: readonly string[]
  readonly serverOnly?: boolean
  readonly on?: boolean
  readonly reason?: string
}

interface RolloutOptions {
  readonly reason?: string
  readonly rule?: string
  readonly at?: string
  readonly algorithm?: string
  readonly by?: readonly string[]
  readonly variation?: string
  readonly keepExisting?: string | true
}

/** `rollout`. */
export function addRolloutCommand(program: Command, start: Start): void {
  const rollout = program
    .command('rollout')
    .argument('<key>', 'flag key')
    .description('set the percentage of users who get a variation')
    .argument(
      '<percentages...>',
      '0 to 100 in steps of 0.01, or one per variation, like red=10 blue=90; between two variations, raising one keeps its users',
    )
    .option('--variation <name>', 'default: on, or the one with the value true')
    .addOption(
      new Option(
        '--rule <rule>',
        'change this rule instead of the default rule: a number or ID from rule list',
      ).conflicts('keepExisting'),
    )
    .addOption(
      new Option('--at <time>', 'add a step to the schedule, such as 2027-01-31T10:00:00Z or +2h')
        .argParser(parseLater)
        .conflicts('keepExisting'),
    )
    .option('--by <attribute>', 'split by this attribute, such as company; default: by user', parseList)
    .option(
      '--algorithm <name>',
      'bucketing algorithm: flags (default), or flagd, goff, launchdarkly or unleash for their SDKs',
    )
    .option(
      '--keep-existing [attribute]',
      'let existing users keep their variation, based on a date attribute or on "assigned" (the default)',
    )
    .addOption(new DryRunOption())
    .addOption(reasonOption())
  addConnectionOptions(rollout, 'namespace', 'environment').action(
    start(async (session, key: string, parts: readonly string[], options: RolloutOptions) => {
      const { variation, algorithm, by, rule, at, reason } = options
      const { api, namespace, environment, print } = session
      const shares = parseShares(parts)
      if ('weights' in shares && variation !== undefined)
        throw new UsageError('--variation needs a single percentage, such as 25.')
      const path = buildApiPath('flags', key, 'rollout')
      const keepExisting = options.keepExisting === true ? assignedAttribute : options.keepExisting
      const bucketBy = by?.length === 1 ? by[0] : by
      const rollout = { ...shares, variation, rule, at, environment, keepExisting, algorithm, bucketBy, reason }
      const body = JSON.stringify(rollout)
      const request = { method: 'POST', path, query: { namespace }, body } as const
      const [held] = at === undefined ? await readFlagsByKey(session, [key]) : []
      const replaced =
        held &&
        (rule === undefined
          ? findDefaultRollout(held, environment ?? 'default')
          : findRollout(findRule(held, rule, environment)?.serve))
      const ended = describeCanceledSchedule(key, replaced?.schedule ?? [])
      const flag = (await api.request(request).catch(explainRejection)) as FlagDefinition
      const kept = keepExisting === undefined ? '' : ' Existing users keep their variation.'
      const result = rule === undefined ? rolloutText(flag, environment, at) : ruleText(flag, rule, environment, at)
      const message = `${result}${kept}${ended}\n`
      await print(flag, () => `${message}${formatWriteWarnings(flag, environment)}`)
    }),
  )
}

/** States the share of each variation, what the percentages count, and what users without that attribute get. */
function rolloutText(flag: FlagDefinition, environment = 'default', at?: string): string {
  const rollout = findDefaultRollout(flag, environment)
  const { bucketBy = 'targetingKey', coverage = bucketsCount } = rollout ?? {}
  const { weights } = resolveDefaultResult(flag, environment, at === undefined ? clusterNow() : Date.parse(at))
  const shares = describeShares(flag, weights)
  const subjects = describeSubjects(rollout && { rollout })
  const counted = shares.endsWith('%') || subjects !== 'users' ? ` of ${subjects}` : ''
  const { offVariation } = getEffectiveSettings(flag, environment).targeting
  const keyless = weightWithoutSubject(rollout?.weights ?? [], { ...flag, offVariation })
  const sentences = [
    `Set ${flag.key} to ${shares}${counted}${formatEnvironmentSuffix(environment)}${formatTimeSuffix(at)}.`,
    coverage !== bucketsCount && `The rollout includes only ${formatPercent(coverage)} of the ${subjects}.`,
    bucketBy !== 'targetingKey' &&
      coverage > 0 &&
      // Each vendor has its own rule for these users.
      (rollout?.algorithm ?? 'flags') === 'flags' &&
      `Users without ${[bucketBy].flat().join(' or ')} get the variation ${keyless?.variation}.`,
  ]
  return printable(sentences.filter(Boolean).join(' '))
}

function findRule(flag: FlagDefinition, name: string, environment = 'default'): Rule | undefined {
  const { rules = [] } = getEffectiveSettings(flag, environment).targeting
  return rules[findRuleIndex(rules, name)]
}

function ruleText(flag: FlagDefinition, name: string, environment = 'default', at?: string): string {
  const rule = findRule(flag, name, environment)
  const bucket = rule && findBucket(rule.if)
  const weights = resolveWeights(rule?.serve, at === undefined ? clusterNow() : Date.parse(at))
  const shares = [findRollout(rule?.serve) && describeShares(flag, weights), bucket && formatPercent(bucket.below)]
  const audience = `${shares.filter(Boolean).join(' within ')} of the ${describeSubjects(rule?.serve)} that match rule ${name}`
  return printable(`Set ${flag.key} to ${audience}${formatEnvironmentSuffix(environment)}${formatTimeSuffix(at)}.`)
}

/** Names the option for a missing variation. Nodes of 0.3.0 and earlier accept only one percentage, and no time. */
function explainRejection(error: unknown): never {
  if (!(error instanceof RejectedError)) throw error
  const missing = error.faults.find(({ cause }) => cause?.code === 'REQUIRED')
  if (missing) throw new CommandError(`--${missing.path} ${missing.message}. Nothing was changed.`)
  // The command has already checked the shape of both, so only a node that does not know them finds it wrong.
  const isUnknown = error.code === 'MALFORMED' && error.faults.some(({ path }) => path === 'at' || path === 'weights')
  if (!isUnknown) throw error
  throw new CommandError('The node accepts neither --at nor several percentages. Update it.')
}

/** Parses `10`, or `red=10 blue=90`. Throws UsageError. */
function parseShares(parts: readonly string[]): object {
  if (!parts.some((part) => part.includes('='))) {
    // A shell separates `25 %`.
    return { percentage: readPercentage(parts.join(' ')) }
  }
  const reject = (message: string) => {
    throw new UsageError(`${message}.`)
  }
  const shares = parseVariations(parts, reject).map(([name, text]) => ({
    variation: name,
    percentage: readPercentage(text),
  }))
  const weights = shares.map(({ variation, percentage }) => ({ variation, weight: toBasisPoints(percentage) }))
  const sum = weights.reduce((total, { weight }) => total + weight, 0)
  if (sum !== bucketsCount) throw new UsageError(`The percentages add up to ${toPercent(sum)} %, not 100 %.`)
  return { weights }
}

/** The variations of new flags of the types for which the default values, `true` and `false`, are wrong. */
const firstVariations: Partial<Record<FlagType, Readonly<Record<string, unknown>>>> = {
  string: { on: 'on', off: 'off' },
  number: { on: 1, off: 0 },
}

/** `create`. */
export function addCreateCommand(program: Command, start: Start): void {
  const create = program
    .command('create')
    .argument('<key>', 'flag key')
    .description('create a flag, which is off unless you pass --on')
    .addOption(
      new Option('--type <type>', 'variation type (default: inferred from the values)').choices([
        'boolean',
        'string',
        'number',
        'json',
      ]),
    )
    .option('--variation <name=value...>', 'variations, the first of which is served (default: on and off)')
    .option('--description <text>')
    .option('--owner <name>')
    .option('--tag <names...>')
    .option('--server-only', 'hide the flag from browser apps')
    .option('--on', 'enable the flag')
    .addOption(formerYesOption())
    .addOption(new DryRunOption())
    .addOption(reasonOption())
  addConnectionOptions(create, 'namespace').action(
    start(async (session, key: string, { on, reason, tag, variation, ...rest }: CreateOptions) => {
      const { api, namespace, print, warn } = session
      const named = variation && [...new Map(parseVariations(variation, warn))]
      const { type = named && inferFlagType(named, warn), description, owner, serverOnly } = rest
      const variations = named
        ? Object.fromEntries(
            named.map(([name, text]) => [name, parseVariationValue(name, text, { type: type ?? 'boolean', warn })]),
          )
        : type && firstVariations[type]
      const [first] = Object.keys(variations ?? {})
      // A disabled boolean flag must not be true for all users.
      const off = named ? (named.find(([name]) => variations?.[name] === false)?.[0] ?? first) : 'off'
      const serving = first === undefined ? {} : { offVariation: off, fallthrough: { variation: first } }
      const availableTo = serverOnly ? ['server'] : undefined
      const body = {
        key,
        type,
        description,
        owner,
        tags: tag?.flatMap(parseList),
        availableTo,
        variations,
        enabled: on,
        ...serving,
      }
      const request = {
        method: 'POST',
        path: '/flags',
        query: { namespace, reason },
        body: JSON.stringify(body),
      } as const
      if (key.includes(' '))
        warn(
          `avoid spaces in keys, because URLs and code have to escape them. Try ${key.toLowerCase().replaceAll(' ', '-')}`,
        )
      const flag = await api.request(request)
      const state = on ? ' and switched it on' : ''
      await print(flag, () => `Created ${key}${state}.\n${formatWriteWarnings(flag)}`)
    }),
  )
}

/** Splits `big=100 small=10`. Throws UsageError. */
function parseVariations(settings: readonly string[], warn: Warn): readonly [name: string, text: string][] {
  const found = settings.map((setting): [string, string] => {
    const split = splitSetting(setting)
    if (split === undefined) throw new UsageError(`Expected a variation like big=100, not ${setting}.`)
    return split
  })
  const names = found.map(([name]) => name)
  const repeated = names.find((name, index) => names.indexOf(name) < index)
  if (repeated !== undefined) warn(multipleValues(repeated))
  return found
}

/** Infers the type from the variations' values. Warns about strings that may have been meant as another type. */
function inferFlagType(variations: readonly [name: string, text: string][], warn: Warn): FlagType {
  // Python and PowerShell write True and False. As texts, they would give "True" to the users of a flag that is off.
  if (variations.every(([name, text]) => /^(?:on|off)$/.test(name) && /^(?:true|false)$/i.test(text))) return 'boolean'
  const texts = variations.map(([, text]) => text)
  const type = typeOfValues(texts)
  if (type !== 'string') return type
  // A shell removes the quotes of {"a":1} outside of single quotes.
  const broken = texts.find((text) => text.startsWith('{') && text.endsWith('}') && text.includes(':'))
  const isNumber = (text: string) => /^[-+]?\d+(?:[.,]\d+)?$/.test(text)
  if (broken !== undefined) warn(`${broken} is a string, not JSON. Enclose JSON in single quotes`)
  else if (texts.every(isNumber)) warn('the variations are strings. For numbers, add --type number')
  else if (texts.every((text) => /^(?:true|false)$/i.test(text)))
    warn('the variations are strings. For booleans, add --type boolean')
  return type
}
