import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { CatalogCore } from '../../../src/catalog/catalog.ts'
import type { ResourceChange } from '../../../src/catalog/model/resource-change.ts'
import { getEffectiveSettings, pickTargeting } from '../../../src/evaluation/model/effective-settings.ts'
import type { Flag, FlagDefinition, SegmentDefinition } from '../../../src/evaluation/model/model.ts'
import { collectFlagReferences } from '../../../src/evaluation/model/references.ts'
import { ApprovalRequired } from '../../../src/features/approvals/write-check.ts'
import { createMemoryCatalog } from '../../support/in-memory/catalog.ts'
import { inputCount } from '../../support/input-count.ts'
import { writeAs } from '../../support/write-as.ts'
import { approvalsOf } from './approvals-of.ts'

const numRuns = inputCount()
const actor = { id: 'person:ada', name: 'ada', from: '' }
const [ns, production] = ['default', 'production']

const role = (name: string) => [{ if: { attribute: 'role', op: 'eq', values: [name] }, serve: { variation: 'on' } }]
const inSegment = [{ if: { segment: 's' }, serve: { variation: 'on' } }]
const patches: readonly object[] = [
  { enabled: true },
  { enabled: false },
  { environments: { production: { enabled: true } } },
  { environments: { production: { enabled: false } } },
  { environments: { production: null } },
  { environments: { production: { rules: role('manager') } } },
  { environments: { production: { rules: inSegment, fallthrough: { variation: 'off' } } } },
  { rules: role('cashier') },
  { rules: inSegment },
  { rules: null },
  { fallthrough: { variation: 'off' } },
  { fallthrough: { variation: 'on' } },
  { prerequisites: [{ flag: 'other', variations: ['on'] }] },
  { variations: { beta: true } },
  { variations: { beta: null } },
]
const users = [['ann'], ['bob'], ['ann', 'bob'], []]

/** What an environment serves of a flag: its settings, and the users of its segment. */
interface InForce {
  readonly variations: object
  readonly targeting: object
  readonly included: readonly string[] | undefined
}

function inForce(catalog: CatalogCore, flag: FlagDefinition | undefined): InForce | undefined {
  if (!flag) return undefined
  const { enabled, targeting } = getEffectiveSettings(flag, production)
  const named = collectFlagReferences(targeting).segments.has('s')
  const included = named ? (catalog.segments.get(ns, 's')?.included ?? []) : undefined
  return enabled ? { variations: flag.variations, targeting: pickTargeting(targeting), included } : undefined
}

/** Returns what the readers of a proposal believe that the environment served before. */
function shownBefore(changes: readonly ResourceChange[], after: InForce): object {
  const flag = changes.find(({ kind }) => kind === 'flag')?.before as FlagDefinition
  const segment = changes.find(({ kind }) => kind === 'segment')?.before as SegmentDefinition | undefined
  const targeting = Object.entries(pickTargeting(getEffectiveSettings(flag, production).targeting))
  return {
    variations: flag.variations,
    targeting: Object.fromEntries(targeting.filter(([, value]) => value !== null)),
    // Without a change, they believe that the segment is as it was.
    included: after.included && (segment ? (segment.included ?? []) : after.included),
  }
}

test('a proposal shows every setting that comes into force in a protected environment', async () => {
  let proposals = 0
  const step = fc.oneof(
    { weight: 4, arbitrary: fc.constantFrom(...patches).map((patch) => ({ patch })) },
    fc.constantFrom(...users).map((included) => ({ included })),
  )
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 4, maxLength: 25 }), async (steps) => {
      const { catalog } = createMemoryCatalog()
      await catalog.flags.create(ns, { key: 'other', enabled: true }, writeAs(actor))
      await catalog.segments.create(ns, { key: 's' }, writeAs(actor))
      await catalog.flags.create(ns, { key: 'f' }, writeAs(actor))
      await approvalsOf(catalog).protections.set(
        { namespace: ns, environment: production, approvals: 1 },
        writeAs(actor),
      )
      let served: InForce | undefined
      for (const step of steps) {
        try {
          if ('patch' in step) await catalog.flags.patch(ns, 'f', step.patch, writeAs(actor))
          else await catalog.segments.patch(ns, 's', step, writeAs(actor))
        } catch (error) {
          if (!(error instanceof ApprovalRequired)) continue
          const proposal = await approvalsOf(catalog).proposals.propose(error.changes, error.options)
          const shown = approvalsOf(catalog).proposals.shownChanges(proposal)
          const wasOn = inForce(catalog, catalog.flags.get(ns, 'f'))
          await approvalsOf(catalog).proposals.apply(proposal.id, {
            ...writeAs(actor),
            approval: { because: 'emergency' },
          })
          const after = inForce(catalog, catalog.flags.get(ns, 'f') as Flag)
          if ('patch' in step && after && !wasOn) {
            proposals++
            const { variations = {}, targeting = {}, included = [] } = served ?? {}
            const before = { variations, targeting, included: after.included && included }
            expect(shownBefore(shown, after)).toEqual(before)
          }
        }
        served = inForce(catalog, catalog.flags.get(ns, 'f')) ?? served
      }
    }),
    { numRuns },
  )
  expect(proposals).toBeGreaterThan(numRuns / 4)
})
