import { expect, test } from 'vitest'
import { differences } from '../../src/catalog/model/document-diff.ts'
import { describeReport } from '../../src/cli/output/import-report.ts'

const none = { created: 0, updated: 0, unchanged: 0, deleted: 0 }

test('a preview shows long values as the beginning of their JSON, without escapes', () => {
  const rule = { if: { attribute: 'country', op: 'in', values: ['DE'] }, serve: { variation: 'on' } }
  const differs = differences({ owner: 'ann' }, { owner: '"ann"', rules: [rule, rule, rule] })
  const changes = [{ kind: 'flag', key: 'f', change: 'updated' as const, differs }]
  const text = describeReport({ flags: none, segments: none, changes }, {})
  expect(text).toContain('    owner: "ann" -> "\\"ann\\""\n')
  expect(text).toContain('    rules: nothing -> [{"if":{"attribute":"country","op":"in","values":["DE"]},')
  expect(text).toMatch(/…\n/)
})

test('a terminal shows a change in the words of the page, with the details that a sentence leaves out', () => {
  const none = { created: 0, updated: 0, unchanged: 0, deleted: 0 }
  const before = {
    key: 'pay',
    variations: { on: true, off: false },
    rules: [],
    environments: { qa: { enabled: true } },
  }
  const rules = [{ if: { attribute: 'plan', op: 'eq', values: ['pro'] }, serve: { variation: 'on' } }]
  const after = { ...before, rules, tags: ['a', 'b', 'c', 'd'], environments: { qa: { enabled: false } } }
  const changes = [{ kind: 'flag', key: 'pay', change: 'updated', before, after } as const]
  const report = { flags: none, segments: none, changes }
  const lines = describeReport(report, { columns: 80 }).split('\n')
  expect(lines).toContain('    [qa] Switch: on → off')
  expect(lines).toContain('    Added rule 1: if plan is "pro", serve on')
  expect(lines.filter((line) => line.startsWith('      +'))).toEqual(
    ['a', 'b', 'c', 'd'].map((tag) => `      + "${tag}"`),
  )
  expect(describeReport(report, {})).toContain('    environments.qa.enabled: true -> false\n')
})
