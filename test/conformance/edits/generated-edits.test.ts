// @module-tag heavy

import fc from 'fast-check'
import { expect, test } from 'vitest'
import { getEffectiveSettings } from '../../../src/evaluation/model/effective-settings.ts'
import type { Condition, Targeting } from '../../../src/evaluation/model/model.ts'
import { sameJson } from '../../../src/evaluation/model/values/same-json.ts'
import { rulesetOf } from '../../evaluation/testbed.ts'
import { inputCount } from '../../support/input-count.ts'
import { evaluateUsers, type Migration, startMigration, type User, users } from './start-migration.ts'
import { type Vendor, vendorFiles, vendors } from './vendor-files.ts'

const testers = { key: 'testers', if: { attribute: 'seats', op: 'lt', values: [4] } }

/** Conditions, whom they mean, and the formats that cannot express them. */
const audiences: Readonly<Record<string, readonly [matches: (user: User) => boolean, ...Vendor[]]>> = {
  'country eq FR': [({ country }) => country === 'FR'],
  'plan neq free': [({ plan }) => plan !== 'free'],
  'beta eq true': [({ beta }) => beta],
  'seats in 3,5': [({ seats }) => seats === 3 || seats === 5],
  'segment testers': [({ seats }) => seats < 4],
  'appVersion >= 2.4.0': [({ appVersion }) => appVersion >= '2.4.0', 'goff'],
  'ip cidr 10.0.0.0/14': [({ ip }) => /^10\.[0-3]\./.test(ip), 'flagd', 'goff', 'launchdarkly'],
  'signedUp after 2018-01-01T00:00:00Z': [({ signedUp }) => signedUp > '2018', 'flagd', 'goff', 'unleash'],
}

const percentage = fc.constantFrom(50, 0, 0.5, 10, 25, 62.5, 100)
const optional = <T>(values: fc.Arbitrary<T>) => fc.option(values, { nil: undefined, freq: 2 })
const shapes = fc.record({
  hasRule: fc.boolean(),
  inGermany: optional(fc.constantFrom(25, 0, 100)),
  others: optional(fc.constantFrom(25, 0, 100)),
})
const commands = fc.oneof(
  fc.record({
    kind: fc.constant('rollout'),
    percentage,
    form: fc.constantFrom('plain', 'on first', 'off first', 'by company'),
  }),
  fc.record({ kind: fc.constant('rollout --rule'), percentage, rule: fc.nat(9) }),
  fc.record({
    kind: fc.constant('rule add'),
    audience: fc.constantFrom(...Object.keys(audiences)),
    serve: fc.oneof(fc.constantFrom('on', 'off'), percentage),
    isFirst: fc.boolean(),
  }),
  fc.record({ kind: fc.constant('rule remove'), rule: fc.nat(9) }),
  fc.record({ kind: fc.constant('target'), user: fc.nat(20), isOn: fc.boolean() }),
)
type Command = typeof commands extends fc.Arbitrary<infer T> ? T : never

interface Plan {
  readonly line: string
  /** Whether the command names each user. */
  readonly named: readonly boolean[]
  /** The percentage of them who get the feature. */
  readonly share?: number
  /** True if later rules can add to that share, as with Unleash's strategies. */
  readonly isMinimum?: boolean
  /** True if it changes one percentage, so that users either gain or lose, but not both. */
  readonly isOneWay?: boolean
}

function findMatches(condition: Condition): readonly boolean[] {
  const rules = [{ if: condition, serve: { variation: 'on' } }]
  const flag = { key: 'f', enabled: true, rules, fallthrough: { variation: 'off' } }
  return evaluateUsers(rulesetOf([flag], [testers]), 'f') as boolean[]
}

/** Returns what a command promises, or undefined if the flag has no rule for it. */
function planCommand(command: Command, { rules: all = [], overrides }: Targeting): Plan | undefined {
  // To its owner, a final catch-all is the default rule.
  const rules = sameJson(all.at(-1)?.if, { all: [] }) ? all.slice(0, -1) : all
  const findReaching = (place: number) => {
    const taken = findMatches({ any: rules.slice(0, place).map((rule) => rule.if) })
    return users.map(({ targetingKey }, i) => !taken[i] && !overrides?.targetingKey?.[targetingKey])
  }
  if (command.kind === 'target') {
    const line = `target f user-${command.user} --serve ${command.isOn ? 'on' : 'off'}`
    return { line, named: users.map((_, i) => i === command.user), share: command.isOn ? 100 : 0 }
  }
  if (command.kind === 'rollout') {
    const { percentage: share, form } = command
    const [on, off] = [`on=${share}`, `off=${100 - share}`]
    const forms = {
      plain: share,
      'on first': `${on} ${off}`,
      'off first': `${off} ${on}`,
      'by company': `${share} --by company`,
    }
    return { line: `rollout f ${forms[form]}`, named: findReaching(rules.length), share, isOneWay: true }
  }
  if (command.kind === 'rule add') {
    const { audience, serve, isFirst } = command
    const served = typeof serve === 'number' ? `on --percentage ${serve}` : serve
    return {
      line: `rule add f --if '${audience}' --serve ${served}${isFirst ? ' --first' : ''}`,
      named: findReaching(isFirst ? 0 : rules.length).map(
        (reaches, i) => reaches && audiences[audience]![0](users[i]!),
      ),
      share: typeof serve === 'number' ? serve : { on: 100, off: 0 }[serve],
    }
  }
  const place = command.rule % rules.length
  const condition = rules[place]?.if
  if (!condition) return undefined
  const parts = 'all' in condition ? condition.all : [condition]
  const matches = findMatches({ all: parts.filter((part) => !('bucket' in part)) })
  const named = findReaching(place).map((reaches, i) => reaches && matches[i]!)
  if (command.kind === 'rule remove') return { line: `rule remove f ${place + 1}`, named }
  if (!matches.includes(true)) return undefined
  const isMinimum = parts.some((part) => 'bucket' in part)
  const share = command.percentage
  return { line: `rollout f ${share} --rule ${place + 1}`, named, share, isMinimum, isOneWay: true }
}

function isBeyondFormat(command: Command, vendor: Vendor): boolean {
  if (command.kind === 'rule add' && audiences[command.audience]!.includes(vendor)) return true
  if (vendor === 'goff') return command.kind === 'rollout' && command.form === 'by company'
  const share = 'percentage' in command ? command.percentage : 'serve' in command && command.serve
  return vendor === 'unleash' && typeof share === 'number' && !Number.isInteger(share)
}

const readTargeting = ({ ruleset }: Migration) =>
  getEffectiveSettings(ruleset.flag('default', 'f')!, 'production').targeting

/** An imported strategy takes the lowest buckets of its audience, which skews the share among those who are left. */
function isSkewed({ rules = [] }: Targeting): boolean {
  return JSON.stringify(rules).includes('"bucket"')
}

async function checkCommand(migration: Migration, plan: Plan, mayDiffer: boolean): Promise<void> {
  const { line, named, share, isMinimum, isOneWay } = plan
  const [before, former] = [migration.askNode(), readTargeting(migration)]
  const output = await migration.edit(line)
  const after = migration.askNode()
  const moved = [...users.keys()].filter((i) => before[i] !== after[i])
  expect(
    moved.filter((i) => !named[i]),
    `${line} moved other users`,
  ).toEqual([])
  if (isOneWay && !output.includes('buckets users differently'))
    expect(new Set(moved.map((i) => after[i])).size, `${line} reshuffled users`).toBeLessThan(2)

  if (share !== undefined) {
    const skipsGermany = share % 100 !== 0 && !isMinimum && isSkewed(former)
    const values = after.filter((_, i) => named[i] && !(skipsGermany && users[i]!.country === 'DE'))
    const expected = (values.length * share) / 100
    // Four standard deviations, plus a few users for tiny shares.
    const tolerance = share % 100 === 0 ? 0 : 4 * Math.sqrt(expected * (1 - share / 100)) + 3
    const count = values.filter(Boolean).length
    expect(count, `${line} reached too few users`).toBeGreaterThanOrEqual(expected - tolerance)
    if (!isMinimum) expect(count, `${line} reached too many users`).toBeLessThanOrEqual(expected + tolerance)
  }

  const differing = new Set((await migration.askSdk()).filter((value, i) => value !== after[i]))
  if (differing.size === 0) return
  expect([...differing], `the SDK differs after ${line}: ${output}`).toEqual(mayDiffer ? [false] : [])
  if (!sameJson(former, readTargeting(migration))) expect(output, line).toContain('will serve "off"')
}

test.each(vendors)('ordinary commands do what they say to a flag from %s, and its SDK follows', async (vendor) => {
  const migration = await startMigration(vendor)
  await migration.send('POST', '/segments', testers)
  await fc.assert(
    fc.asyncProperty(shapes, fc.array(commands, { minLength: 1, maxLength: 6 }), async (shape, drawn) => {
      await migration.send('DELETE', '/flags/f')
      await migration.importFile(vendorFiles[vendor](shape))
      let mayDiffer = false
      for (const command of drawn) {
        const plan = planCommand(command, readTargeting(migration))
        mayDiffer ||= isBeyondFormat(command, vendor)
        if (plan) await checkCommand(migration, plan, mayDiffer)
      }
    }),
    { numRuns: inputCount(30) },
  )
})
