import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { FlagsError } from '../../src/base/errors.ts'
import { BulkTable, unknownResult } from '../../src/evaluation/compile/bulk-table.ts'
import { parseFlag, parseSegment } from '../../src/evaluation/compile/check/parse.ts'
import { Decisions } from '../../src/evaluation/compile/deciding.ts'
import { explainEvaluation } from '../../src/evaluation/compile/explain/explanation.ts'
import type { EvaluationContext, FlagDefinition } from '../../src/evaluation/model/model.ts'
import { splitFlag, splitSegment } from '../../src/evaluation/ruleset/registers.ts'
import { createRuleset, type RegisterValue, type Ruleset } from '../../src/evaluation/ruleset/ruleset.ts'
import { inputCount } from '../support/input-count.ts'
import { context, documents, environmentNames } from './arbitraries.ts'
import { created, createdSegment, stamp, stamped } from './testbed.ts'

/** `npm run test:fuzz` runs more cases. A failure prints the seed and the path to replay it. */
const numRuns = inputCount()
const nowMs = Date.UTC(2026, 3, 1)

function registersOf({
  flags,
  segments,
}: {
  flags: readonly unknown[]
  segments: readonly unknown[]
}): RegisterValue[] {
  return [
    ...flags.flatMap((flag) => created(parseFlag('default', flag))),
    ...segments.flatMap((segment) => createdSegment(parseSegment('default', segment))),
  ]
}

function rulesetFrom(registers: readonly RegisterValue[]): Ruleset {
  const ruleset = createRuleset()
  ruleset.apply(registers)
  return ruleset
}

function results(ruleset: Ruleset, asked: EvaluationContext) {
  return environmentNames.map((environment) =>
    ruleset
      .all('default', environment)
      .map((flag) => [flag.key, flag.fault, flag.constant, flag.changesOnSchedule, flag.evaluate(asked, nowMs)]),
  )
}

test('evaluation never throws, is repeatable, gives the same result in a batch, and explains that result', () => {
  fc.assert(
    fc.property(documents, context, (parts, asked) => {
      const ruleset = rulesetFrom(registersOf(parts))
      const flags = environmentNames.flatMap((environment) => ruleset.all('default', environment))
      const first = flags.map((flag) => flag.evaluate(asked, nowMs))
      expect(flags.map((flag) => flag.evaluate(asked, nowMs))).toEqual(first)
      const decisions = new Decisions()
      expect(flags.map((flag) => flag.evaluate(asked, nowMs, decisions))).toEqual(first)
      expect(flags.map((flag) => explainEvaluation(flag, asked, nowMs).evaluation)).toEqual(first)
      expect(flags.map((flag, i) => (flag.constant ? flag.evaluate({}, nowMs) : first[i]))).toEqual(first)
    }),
    { numRuns },
  )
})

test('a result sheet contains the results of the single evaluations', () => {
  let found = 0
  fc.assert(
    fc.property(documents, fc.array(context, { minLength: 1, maxLength: 3 }), (parts, contexts) => {
      const ruleset = rulesetFrom(registersOf(parts))
      for (const environment of environmentNames) {
        const flags = ruleset.all('default', environment)
        const sheet = new BulkTable(flags)
        for (const asked of contexts) {
          for (const [i, number] of sheet.find(asked, nowMs, new Decisions()).entries()) {
            if (number === unknownResult) {
              expect(flags[i]?.evaluate(asked, nowMs).errorCode).toBeDefined()
              continue
            }
            found++
            expect(sheet.answers[number]).toEqual({ flag: flags[i], evaluation: flags[i]?.evaluate(asked, nowMs) })
          }
        }
      }
    }),
    { numRuns },
  )
  expect(found).toBeGreaterThan(numRuns)
})

test('what is exported and imported again answers the same', () => {
  fc.assert(
    fc.property(documents, context, (parts, asked) => {
      const ruleset = rulesetFrom(registersOf(parts))
      const exported = JSON.parse(
        JSON.stringify({ flags: ruleset.flags('default'), segments: ruleset.segments('default') }),
      )
      const imported = rulesetFrom(registersOf(exported))
      expect(results(imported, asked)).toEqual(results(ruleset, asked))
      expect(imported.flags('default')).toEqual(ruleset.flags('default'))
    }),
    { numRuns },
  )
})

test('a node reads of its own write what all others read of it', () => {
  const negativeZero = { key: 'f0', variations: { on: true, off: [-0] } }
  fc.assert(
    fc.property(documents, ({ flags, segments }) => {
      const life = { birth: '', ended: '', by: 'ann' }
      const writes = [
        ...flags.flatMap((flag) => splitFlag(parseFlag('default', flag), life)),
        ...segments.flatMap((segment) => splitSegment(parseSegment('default', segment), life)),
      ]
      const there = rulesetFrom(stamped(writes, stamp(1)))
      const here = rulesetFrom(writes.map((write) => ({ ...write, stamp: stamp(1) })))
      expect(here.flags('default')).toStrictEqual(there.flags('default'))
      expect(here.segments('default')).toStrictEqual(there.segments('default'))
    }),
    { numRuns, examples: [[{ flags: [negativeZero], segments: [] }]] },
  )
})

test('what a body takes over from the flag that it was made from changes nothing in what is said of it', () => {
  const said = (body: unknown, held?: FlagDefinition) => {
    try {
      return parseFlag('default', body, held)
    } catch (error) {
      return (error as FlagsError).faults
    }
  }
  const property = fc.constantFrom('type', 'variations', 'rules', 'overrides', 'fallthrough', 'environments', 'zap')
  const change = fc.tuple(property, fc.oneof(fc.constant(undefined), fc.jsonValue()))
  fc.assert(
    fc.property(documents, fc.array(change, { maxLength: 2 }), ({ flags: [flag] }, changes) => {
      const held = parseFlag('default', { key: 'f', ...flag })
      const body = { ...held, ...Object.fromEntries(changes) }
      expect(said(body, held)).toStrictEqual(said(structuredClone(body)))
    }),
    { numRuns },
  )
})

test('registers give the same results for every order and batch size, with and without evaluations in between', () => {
  const order = fc.array(fc.nat(), { minLength: 40, maxLength: 40 })
  fc.assert(
    fc.property(
      documents,
      documents,
      context,
      order,
      fc.integer({ min: 1, max: 7 }),
      (before, after, asked, places, batch) => {
        const newer = registersOf(after).map((register) => ({ ...register, stamp: stamp(2) }))
        const winners = new Map([...registersOf(before), ...newer].map((register) => [register.key, register]))
        const shuffled = [...winners.values()].map((register, i) => ({ register, place: places[i % 40] as number }))
        shuffled.sort((a, b) => a.place - b.place)
        const ruleset = rulesetFrom(registersOf(before))
        for (let i = 0; i < shuffled.length; i += batch) {
          ruleset.apply(shuffled.slice(i, i + batch).map(({ register }) => register))
          results(ruleset, asked)
        }
        expect(results(ruleset, asked)).toEqual(results(rulesetFrom([...winners.values()]), asked))
      },
    ),
    { numRuns: Math.ceil(numRuns / 2) },
  )
})

test('with arbitrary registers of a peer, every flag evaluates, and unaffected ones as before', () => {
  const junk = fc.oneof(
    fc.jsonValue(),
    fc.dictionary(
      fc.constantFrom('rules', 'overrides', 'fallthrough', 'enabled', 'variations', 'type', 'if'),
      fc.jsonValue(),
    ),
  )
  const header = fc.record({
    schema: fc.integer({ min: 0, max: 2 }),
    birth: fc.constantFrom('', stamp(1), 'x'),
    ended: fc.constantFrom('', stamp(1)),
    data: junk,
  })
  const value = fc.oneof(
    header.map((content) => new TextEncoder().encode(JSON.stringify(content))),
    fc.uint8Array(),
  )
  const part = fc.constantFrom('definition', 'switch|default', 'targeting|default', 'switch|qa', 'targeting|production')
  fc.assert(
    fc.property(
      documents,
      context,
      fc.array(fc.tuple(part, value), { minLength: 1, maxLength: 4 }),
      (parts, asked, bad) => {
        const apart = created(parseFlag('default', { key: 'apart', enabled: true }))
        const ruleset = rulesetFrom([...registersOf(parts), ...apart])
        ruleset.apply(bad.map(([name, bytes]) => ({ key: `flag|default|f0|${name}`, stamp: stamp(9), value: bytes })))
        expect(results(ruleset, asked)).toEqual(results(ruleset, asked))
        expect(ruleset.find('default', 'default', 'apart')?.evaluate(asked, nowMs).value).toBe(true)
        expect(() => JSON.stringify(ruleset.flags('default'))).not.toThrow()
      },
    ),
    { numRuns },
  )
})

test('a body that is anything at all is a flag or an issue with a status', () => {
  const almost = fc.tuple(
    documents,
    fc.constantFrom('rules', 'enabled', 'variations', 'overrides', 'environments', 'key', 'zap'),
    fc.anything(),
  )
  const body = fc.oneof(
    fc.anything(),
    almost.map(([{ flags }, property, value]) => ({ ...flags[0], [property]: value })),
  )
  fc.assert(
    fc.property(body, (anything) => {
      try {
        expect(parseFlag('default', anything).namespace).toBe('default')
      } catch (error) {
        expect(error).toMatchObject({ name: 'FlagsError', code: expect.stringMatching(/^(MALFORMED|INVALID)$/) })
      }
    }),
    { numRuns: numRuns * 2 },
  )
})
