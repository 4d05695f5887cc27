import { expect, test } from 'vitest'
import { FlagsError } from '../../src/base/errors.ts'
import { evaluationStepsMax } from '../../src/base/limits.ts'
import { FlagsClient } from '../../src/sdk/index.ts'
import { heavy } from '../support/heavy.ts'
import { createMemoryCatalog } from '../support/in-memory/catalog.ts'
import { writeAs } from '../support/write-as.ts'
import { adminKey, createGuardedTestbed, type GuardedTestbed, startGuardedTestbed } from './access-keys.ts'
import type { ReceivedResponse, Testbed } from './testbed.ts'

type Send = Testbed['send']
type Request = readonly [method: Parameters<Send>[0], url: string, body: unknown]

const actor = { id: 'a', name: 'a', from: 'test' }
const requires = (...keys: readonly string[]) => ({ prerequisites: keys.map((flag) => ({ flag, variations: ['on'] })) })
const when = (condition: object) => ({ rules: [{ if: condition, serve: { variation: 'on' } }] })
const forServers = { availableTo: ['server'] }
const target = { key: 'target', enabled: true }

function asAdmin(bed: GuardedTestbed): Send {
  return (...request) => bed.as(adminKey, ...request)
}

/** The requests that make the same change of the flag `target`. */
const ways = {
  put: (patch) => ['PUT', '/flags/target', { ...target, ...patch }],
  patch: (patch) => ['PATCH', '/flags/target', patch],
  'preview of a flag': (patch) => ['POST', '/whatif', { flag: { ...target, ...patch }, contexts: [] }],
  'preview of a patch': (patch) => ['POST', '/whatif', { key: 'target', patch, contexts: [] }],
  batch: (patch) => ['PATCH', '/flags', { target: patch }],
  'dry run of a batch': (patch) => ['PATCH', '/flags?dryRun=true', { target: patch }],
  import: (patch) => ['POST', '/import', { flags: [{ ...target, ...patch }] }],
  'dry run of an import': (patch) => ['POST', '/import?dryRun=true', { flags: [{ ...target, ...patch }] }],
} satisfies Record<string, (patch: object) => Request>

interface Report {
  readonly code?: string
  readonly fault?: string
  readonly warnings?: readonly { readonly code: string; readonly message: string }[]
  readonly approvals?: readonly object[]
}

/** Returns the error code of a response, `fault`, or else its warnings. */
function verdictOf({ status, json }: ReceivedResponse): string {
  const { code = '', fault, warnings = [], approvals } = json as Report
  if (status >= 400) return code
  if (fault) return 'fault'
  return [...warnings.map((warning) => warning.code), ...(approvals ? ['approvals'] : [])].join()
}

/** The verdict of each kind of request. */
type Verdicts = Readonly<Record<'single' | 'preview' | 'batch' | 'dryRun', string>>
const invalid: Verdicts = { single: 'INVALID', preview: 'fault', batch: 'INVALID', dryRun: 'INVALID' }
const tolerated = (code: string): Verdicts => ({ single: 'INVALID', preview: 'fault', batch: code, dryRun: code })
const rejected = (code: string, said: string): Verdicts => ({ single: code, preview: said, batch: code, dryRun: said })

interface Case {
  readonly name: string
  readonly others?: readonly object[]
  readonly segments?: readonly object[]
  readonly prepare?: (bed: GuardedTestbed) => unknown
  readonly patch: object
  readonly verdicts: Verdicts
  /** A text that each response contains. */
  readonly reason: string
}

/** Segments that are valid alone, and exceed the limit of steps together. */
const costly = Array.from({ length: 8 }, (_, index) => ({
  key: `costly-${index}`,
  if: {
    any: Array.from({ length: 200 }, (_, at) => ({ attribute: `a${at}`, op: 'matches', values: [`a.{30}${at}`] })),
  },
}))

const cases: readonly Case[] = [
  { name: 'a missing flag', patch: requires('gone'), verdicts: invalid, reason: 'gone' },
  { name: 'a missing segment', patch: when({ segment: 'gone' }), verdicts: invalid, reason: 'gone' },
  {
    name: 'a missing variation of a prerequisite',
    others: [{ key: 'other', enabled: true }],
    patch: { prerequisites: [{ flag: 'other', variations: ['blue'] }] },
    verdicts: invalid,
    reason: 'is not a variation',
  },
  {
    name: 'a circle',
    others: [{ key: 'other', ...requires('target') }],
    patch: requires('other'),
    verdicts: invalid,
    reason: 'refers back to this one',
  },
  {
    name: 'a prerequisite for servers only',
    others: [{ key: 'other', enabled: true, ...forServers }],
    patch: requires('other'),
    verdicts: invalid,
    reason: 'which is for servers only',
  },
  {
    name: 'hiding a prerequisite from pages',
    others: [{ key: 'other', ...requires('target') }],
    patch: forServers,
    verdicts: tolerated('KEPT_FOR_PAGES'),
    reason: 'flags.other.prerequisites[0].flag',
  },
  {
    name: 'too many steps',
    segments: costly,
    patch: when({ any: costly.map(({ key }) => ({ segment: key })) }),
    verdicts: tolerated('TOO_MANY_STEPS'),
    reason: `The limit is ${evaluationStepsMax}:`,
  },
  {
    name: 'a frozen environment',
    prepare: (bed) =>
      asAdmin(bed)('PUT', '/freezes/default', { until: new Date(Date.now() + 3_600_000).toISOString() }),
    patch: { fallthrough: { variation: 'off' } },
    verdicts: rejected('FORBIDDEN', 'ENVIRONMENT_FROZEN'),
    reason: 'is frozen until',
  },
]

test.each(cases)('all ways name the same reason for $name', heavy, async ({ others = [], segments = [], ...given }) => {
  const bed = await createGuardedTestbed()
  const send = asAdmin(bed)
  const { single, preview, batch, dryRun } = given.verdicts
  const expected: Record<keyof typeof ways, string> = {
    put: single,
    patch: single,
    'preview of a flag': preview,
    'preview of a patch': preview,
    batch,
    'dry run of a batch': dryRun,
    import: batch,
    'dry run of an import': dryRun,
  }
  const reset = () => send('POST', '/import', { flags: [target, ...others], segments })
  expect((await reset()).status).toBe(200)
  await given.prepare?.(bed)
  const verdicts: Record<string, string> = {}
  for (const [way, requestOf] of Object.entries(ways)) {
    const root = bed.catalog.root()
    const response = await send(...(requestOf(given.patch) as Request))
    verdicts[way] = verdictOf(response)
    expect(response.text, way).toContain(given.reason)
    if (response.status === 200 && (way === 'batch' || way === 'import')) await reset()
    else expect(bed.catalog.root(), way).toBe(root)
  }
  expect(verdicts).toEqual(expected)
})

test('a check that a feature adds once applies to all ways', async () => {
  const bed = await createGuardedTestbed({}, {})
  const send = asAdmin(bed)
  await send('POST', '/flags', target)
  bed.catalog.policies.add({
    validate({ after }) {
      if (after && !('owner' in after)) throw new FlagsError('INVALID', 'Each flag needs an owner.')
    },
  })
  for (const [way, requestOf] of Object.entries(ways)) {
    const { text } = await send(...(requestOf({ description: 'New' }) as Request))
    expect(text, way).toContain('Each flag needs an owner.')
  }
  expect(bed.catalog.flags.get('default', 'target')).not.toHaveProperty('description')
})

test('all ways of creating a flag name the pattern for keys, and an undo restores a flag in spite of it', async () => {
  const send = asAdmin(await createGuardedTestbed())
  const flag = { key: 'New' }
  await send('POST', '/flags', { key: 'Old' })
  const version = (await send('DELETE', '/flags/Old')).headers['flags-write']
  await send('PUT', '/key-patterns/default', { pattern: '^[a-z]+$' })
  const requests: readonly (readonly [Request, string])[] = [
    [['POST', '/flags', flag], 'INVALID'],
    [['PUT', '/flags/New', flag], 'INVALID'],
    [['POST', '/whatif', { flag, contexts: [] }], 'fault'],
    [['POST', '/import', { flags: [flag] }], 'INVALID'],
    [['POST', '/import?dryRun=true', { flags: [flag] }], 'INVALID'],
  ]
  for (const [request, verdict] of requests) {
    const response = await send(...request)
    expect([request, verdictOf(response)]).toEqual([request, verdict])
    expect(response.text).toContain('must match ^[a-z]+$')
  }
  for (const dryRun of [true, false]) expect(verdictOf(await send('POST', '/undo', { version, dryRun }))).toBe('')
})

test('all dry runs and previews name the protected environments', async () => {
  const production = { namespace: 'default', environment: 'production', approvals: 1 }
  const bed = await createGuardedTestbed({}, {})
  await asAdmin(bed)('POST', '/flags', target)
  const restriction = { ...production, createdAt: '', createdBy: '' }
  const reject = (): never => {
    throw new FlagsError('APPROVAL_REQUIRED', 'The change requires approval.')
  }
  bed.catalog.policies.add({ restrictions: () => [restriction], admit: reject, reject })
  for (const [way, requestOf] of Object.entries(ways)) {
    const { json } = await asAdmin(bed)(...(requestOf({ fallthrough: { variation: 'off' } }) as Request))
    expect(json, way).toMatchObject(
      /dry run|preview/.test(way) ? { approvals: [production] } : { code: 'APPROVAL_REQUIRED' },
    )
  }
})

test('a preview names every reason', async () => {
  const send = asAdmin(await createGuardedTestbed())
  await send('PUT', '/key-patterns/default', { pattern: '^[a-z]+$' })
  await send('PUT', '/freezes/default', { until: new Date(Date.now() + 3_600_000).toISOString() })
  const flag = { key: 'New', enabled: true, ...requires('gone'), ...when({ segment: 'lost' }) }
  const { text } = await send('POST', '/whatif', { flag, contexts: [] })
  for (const reason of ['gone', 'lost', 'must match', 'is frozen']) expect(text).toContain(reason)
})

test('dry runs and previews name a full ruleset', async () => {
  const { catalog } = createMemoryCatalog({ rulesetBytesMax: 2_000 })
  await catalog.flags.create('default', target, writeAs(actor))
  const body = { ...target, description: 'x'.repeat(3_000) }
  const revisions = [{ kind: 'flag', namespace: 'default', key: 'target', revise: () => body }] as const
  const batch = (dryRun: boolean) =>
    catalog.applyBatch(revisions, { ...writeAs(actor), change: 'updated', kind: dryRun ? 'preview' : 'change' })
  const imported = (dryRun: boolean) =>
    catalog.importDocument({ flags: [body] }, 'merge', 'default', {
      ...writeAs(actor),
      kind: dryRun ? 'preview' : 'change',
    })
  const warnings = [{ code: 'WRITE_REJECTED', message: expect.stringContaining('--ruleset-mb-max') }]
  for (const write of [batch, imported]) {
    await expect(write(false)).rejects.toMatchObject({ code: 'RULESET_TOO_LARGE' })
    expect((await write(true)).value).toMatchObject({ warnings })
  }
  const { definition } = catalog.flags.draft('default', { body })
  expect(await catalog.flags.preview(definition, writeAs(actor))).toMatchObject({ warnings })
})

test('all ways reject the deletion of a flag that another one needs', async () => {
  const send = asAdmin(await createGuardedTestbed())
  const other = { key: 'other', ...requires('target') }
  await send('POST', '/import', { flags: [target, other] })
  const requests: readonly Request[] = [
    ['DELETE', '/flags/target', undefined],
    ['PATCH', '/flags', { target: null }],
    ['PATCH', '/flags?dryRun=true', { target: null }],
    ['POST', '/import?mode=replace', { flags: [other] }],
    ['POST', '/import?mode=replace&dryRun=true', { flags: [other] }],
  ]
  for (const request of requests) {
    const errors = [{ message: expect.stringContaining('refers to the flag "target"') }]
    expect((await send(...request)).json).toMatchObject({ status: 422, errors })
  }
})

const payments = { key: 'payments', enabled: true }
const payButton = { key: 'pay-button', enabled: true, ...requires('payments') }

test('pages keep their result if an import hides the prerequisites of their flag', async () => {
  const bed = await startGuardedTestbed()
  const send = asAdmin(bed)
  const chain = [{ ...payments, ...requires('bank') }, { key: 'bank', enabled: true }, { key: 'unused' }]
  await send('POST', '/import', { flags: [...chain, payButton] })
  const { json } = await send('POST', '/import', {
    flags: chain.map((flag) => ({ ...flag, ...forServers, owner: 'ops' })),
  })
  expect(json).toMatchObject({
    flags: { updated: 3 },
    warnings: [
      { code: 'KEPT_FOR_PAGES', path: 'flags.payments.availableTo' },
      { code: 'KEPT_FOR_PAGES', path: 'flags.bank.availableTo' },
    ],
  })
  expect(bed.catalog.flags.get('default', 'payments')).toMatchObject({ owner: 'ops' })
  const apiKey = await bed.makeKey({ role: 'evaluate', browser: true })
  const client = await FlagsClient.connect({ urls: [bed.url], apiKey })
  const [keys, isEnabled] = [client.keys().toSorted(), client.isEnabled('pay-button')]
  await client.close()
  expect([keys, isEnabled]).toEqual([['bank', 'pay-button', 'payments'], true])
})

test('the plan of a dry run describes the adjusted import', async () => {
  const send = asAdmin(await createGuardedTestbed())
  await send('POST', '/import', { flags: [payments, payButton] })
  const document = { flags: [{ ...payments, ...forServers }] }
  const { json: planned } = await send('POST', '/import?dryRun=true', document)
  expect(planned).toMatchObject({ flags: { unchanged: 1 }, changes: [] })
  const { json } = await send('POST', '/import', document, { 'if-match': (planned as { plan: string }).plan })
  expect(json).toMatchObject({ flags: { unchanged: 1 }, warnings: [{ code: 'KEPT_FOR_PAGES' }] })
})

test('an undo keeps a flag for the pages that need it, and one write hides both flags', async () => {
  const bed = await createGuardedTestbed()
  const send = asAdmin(bed)
  await send('POST', '/flags', { ...payments, ...forServers })
  const version = (await send('PATCH', '/flags/payments', { availableTo: null })).headers['flags-write']
  await send('POST', '/flags', payButton)
  expect(verdictOf(await send('POST', '/undo', { version }))).toBe('KEPT_FOR_PAGES')
  expect(bed.catalog.flags.get('default', 'payments')).not.toHaveProperty('availableTo')
  expect(verdictOf(await send('PATCH', '/flags', { payments: forServers, 'pay-button': forServers }))).toBe('')
  expect(bed.catalog.flags.get('default', 'payments')).toMatchObject(forServers)
})

test('an import never publishes a flag that pages did not receive, and the mesh names the broken flag', async () => {
  const bed = await createGuardedTestbed()
  const send = asAdmin(bed)
  const hints = async () => ((await send('GET', '/mesh')).json as { hints: string[] }).hints
  await send('POST', '/import', { flags: [payments, payButton, { key: 'secret', enabled: true, ...forServers }] })
  expect(await hints()).toEqual([])
  const flags = [{ ...payments, ...forServers, ...requires('secret') }]
  expect(verdictOf(await send('POST', '/import', { flags }))).toBe('BROKEN_FOR_PAGES')
  expect(bed.catalog.flags.get('default', 'secret')).toMatchObject(forServers)
  expect(await hints()).toEqual([expect.stringMatching(/"pay-button".*"payments", which is for servers only/)])
  for (const key of ['payments', 'pay-button'])
    expect((await send('PATCH', `/flags/${key}`, { enabled: false })).status).toBe(200)
})
