import fc from 'fast-check'
import { type PlainOperator, toPlainOperator } from '../../../src/authoring/impact/plain-operator.ts'
import { rolloutAlgorithms } from '../../../src/evaluation/model/names.ts'
import { operatorNames } from '../../../src/evaluation/model/operator-names.ts'
import { nowMs } from './compare.ts'

const pick = <Item>(...items: Item[]) => fc.constantFrom(...items)
const few = <Item>(...items: Item[]) => fc.subarray(items, { minLength: 1, maxLength: 2 })
const rarely = <Item>(item: fc.Arbitrary<Item>) => fc.oneof({ weight: 3, arbitrary: pick(undefined) }, item)
const dayMs = 86_400_000

export const listedUsers = ['ann', 'bob', 'cy', 'dan']

/** What applications send: the values that conditions mention, and many that they do not. */
export const attributeValues: Record<string, unknown[]> = {
  country: ['DE', 'FR', 'US', 'de', 'BR', 'AA', 'ZZ', undefined],
  email: ['qa@a.example', 'x@a.example', 'qa.test@b.example', 'test@a.example', 'QA@A.EXAMPLE', 'z@c.org', undefined],
  age: [5, 17, 17.5, 18, 19, 20, 21, 22, 65, 70, '18', undefined],
  since: ['2020-01-01T00:00:00Z', '2026-01-01T00:00:00Z', '2026-03-01T00:00:00Z', '2026-12-30T00:00:00Z', undefined],
  app: ['0.9.0', '1.2.0', '1.2.5', '1.9.0', '2.0.0-rc.1', '2.0.0-rc.2', '2.0.0', '3.1.4', undefined],
  ip: ['10.0.0.1', '10.1.2.3', '10.200.0.1', '8.8.8.8', '2001:db8::1', undefined],
  roles: [[], ['a'], ['b'], ['a', 'b'], ['a', 'c'], ['a', 'b', 'c'], ['x', 'y', 'z'], undefined],
}

const operands: [RegExp, string, fc.Arbitrary<unknown[]>][] = [
  [/^(eq|neq|in|notIn|text.*)$/, 'country', few('DE', 'FR', 'US')],
  [/xists$/, 'country', pick([])],
  [/^startsWith$/, 'email', few('qa', 'qa.', 'test')],
  [/^endsWith$/, 'email', few('@a.example', '@b.example', '.example')],
  [/ontains$/, 'email', few('test', '@a', 'qa')],
  [/^matches$/, 'email', few('^qa.*', '@(a|b)\\.example$')],
  [/^[lg]te?$/, 'age', few(17, 18, 21)],
  [/^between$/, 'age', pick([18, 21], [21, 65])],
  [/^modulo$/, 'age', pick([2, 0], [5, 0])],
  [/^(before|after)$/, 'since', few('2026-01-01T00:00:00Z', '2026-06-01T00:00:00Z', '-30d')],
  [/^semverRange$/, 'app', few('^1.2.0', '~1.2.0', '>=2.0.0-0')],
  [/^semver/, 'app', few('1.2.0', '2.0.0-rc.1', '2.0.0')],
  [/idr$/, 'ip', few('10.0.0.0/8', '10.1.0.0/16', '2001:db8::/32')],
  [/^array/, 'roles', few('a', 'b', 'c')],
  [/^size/, 'roles', few(1, 2)],
  [/^eqJson$/, 'roles', few(['a'], ['a', 'b'])],
  [/^typeIs$/, 'age', few('string', 'number')],
]

function findOperands(operator: PlainOperator) {
  const found = operands.find(([pattern]) => pattern.test(operator))
  if (!found) throw new Error(`Add operands for ${operator}.`)
  return found
}

export const comparisons = new Map(
  operatorNames.map((op) => {
    const [, attribute, values] = findOperands(op === 'unleash:NUM_EQ' ? 'lt' : toPlainOperator({ attribute: '', op }))
    const own = op.startsWith('goff:') ? values.map((all) => all.slice(0, 1)) : values
    return [
      op,
      fc.record({ attribute: pick(attribute), op: pick(op), values: own, caseInsensitive: pick(false, false, true) }),
    ]
  }),
)

const variations = { on: true, off: false, red: 'red', blue: { shade: 1 } }
const variation = pick(...Object.keys(variations))
const stepsMs = [2, 9].map((days) => nowMs + days * dayMs)
const at = pick(...stepsMs.map((ms) => new Date(ms).toISOString()))
export const timesMs = [nowMs, ...stepsMs].flatMap((ms) => [ms, ms + dayMs / 2, ms + 1.5 * dayMs])

const weights = fc
  .tuple(variation, variation, pick(0, 100, 2_500, 3_333, 5_000, 10_000))
  .map(([first, second, weight]) => [
    { variation: first, weight },
    { variation: second, weight: 10_000 - weight },
  ])
const bucketing = fc.oneof(
  pick<object>(
    {},
    {},
    { salt: 'other' },
    { bucketBy: 'company' },
    { coverage: 4_000 },
    { algorithm: 'flagd', buckets: 3 },
  ),
  fc.record({ algorithm: pick(...rolloutAlgorithms) }),
)
const serve = fc.oneof(
  { weight: 2, arbitrary: fc.record({ variation }) },
  fc
    .tuple(bucketing, weights, rarely(fc.tuple(fc.record({ at, weights }))))
    .map(([own, weights, schedule]) => ({ rollout: { ...own, weights, schedule } })),
)

/** Draws two states that differ by one edit. Their conditions are mostly made of `comparison`. */
export function drawEdit(comparison: fc.Arbitrary<object>) {
  const simple = fc.oneof(
    { weight: 5, arbitrary: comparison },
    pick<object>(
      { segment: 'beta' },
      { flag: 'parent', variations: ['on', 'red'] },
      { during: { days: ['fri', 'mon'], from: '09:00', to: '17:00' } },
      { bucket: { algorithm: 'unleash', salt: 'f', below: 3_000 } },
      { some: 'roles', if: { attribute: 'item', op: 'eq', values: ['a'] } },
      { attribute: 'age', op: 'in', values: [19, 22] },
      { jsonLogic: { or: [{ '==': ['FR', { var: 'country' }] }, { '!': { '>=': [{ var: 'age' }, 20] } }] } },
      { jsonLogic: { and: [{ in: ['test', { var: 'email' }] }, { sem_ver: [{ var: 'app' }, '<', '1.9.0'] }] } },
      { jsonLogic: { '>': [{ '+': [{ var: 'age' }, 1] }, 66] } },
      { attribute: 'company', op: 'in', values: ['company-1', 'company-2'] },
    ),
  )
  const pair = fc.tuple(simple, simple)
  const condition = fc.oneof(
    simple,
    simple,
    fc.record({ all: pair }),
    fc.record({ any: pair }),
    fc.record({ not: simple }),
  )
  const settings = {
    enabled: pick(true, true, true, false),
    switchSchedule: rarely(fc.tuple(fc.record({ at, enabled: fc.boolean() }))),
    targets: fc.dictionary(pick(...listedUsers), variation, { maxKeys: 2, noNullPrototype: true }),
    firstIf: comparison,
    firstServe: serve,
    rules: fc.array(fc.record({ if: condition, serve }), { maxLength: 2 }),
    isReversed: fc.boolean(),
    fallthrough: serve,
    offVariation: variation,
    shade: pick(1, 2),
    prerequisites: pick([], [], [{ flag: 'parent', variations: ['on', 'blue'] }]),
    parentServe: serve,
    included: fc.subarray(listedUsers),
    excluded: fc.subarray(listedUsers, { maxLength: 1 }),
    segmentIf: comparison,
    exists: pick(true, true, true, true, true, false),
  }
  const state = fc.record(settings)
  const edited = pick<keyof typeof settings>(
    ...(Object.keys(settings) as (keyof typeof settings)[]),
    'firstIf',
    'firstIf',
    'rules',
    'rules',
  )
  return fc.tuple(state, state, edited).map(([before, other, name]) =>
    [before, { ...before, [name]: other[name] }].map((one) => {
      const { enabled, switchSchedule, fallthrough, offVariation, prerequisites, included, excluded } = one
      const rules = [{ if: one.firstIf, serve: one.firstServe }, ...one.rules]
      const own = {
        enabled,
        switchSchedule,
        fallthrough,
        offVariation,
        prerequisites,
        overrides: { targetingKey: one.targets },
      }
      const flag = {
        key: 'f',
        ...own,
        variations: { ...variations, blue: { shade: one.shade } },
        rules: one.isReversed ? rules.reverse() : rules,
      }
      const forBeta = { if: { segment: 'beta' }, serve: { variation: 'on' } }
      const parent = { key: 'parent', enabled: true, variations, rules: [forBeta], fallthrough: one.parentServe }
      return {
        flags: one.exists ? [parent, flag] : [parent],
        segments: [{ key: 'beta', included, excluded, if: one.segmentIf }],
      }
    }),
  )
}
