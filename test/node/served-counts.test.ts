import { expect, test } from 'vitest'
import { joinClientLabel } from '../../src/counters/metering/client-label.ts'
import { createEnrollment } from '../../src/counters/metering/enrollment.ts'
import { parseFlag } from '../../src/evaluation/compile/check/parse.ts'
import { createRuleset } from '../../src/evaluation/ruleset/ruleset.ts'
import { buildClientLabel } from '../../src/http/access/sender.ts'
import { ServedCounts } from '../../src/node/workers/served-counts.ts'

test('the report of a worker names a service that evaluates rarely, among many versions of a browser', () => {
  const flag = createRuleset().draft(parseFlag('default', { key: 'f', enabled: false }), 'default')
  const counts = new ServedCounts(createEnrollment(() => {}, undefined))
  const label = (userAgent: string, name: string) =>
    buildClientLabel({ headers: { 'user-agent': userAgent }, caller: { name } })
  const labels = Array.from({ length: 100 }, (_, i) => label(`Mozilla/5.0 Firefox/${i}`, 'shop'))
  for (const userAgent of labels.with(50, label('curl/8', 'nightly'))) {
    counts.request(0)
    counts.count(flag, flag.evaluate({}, 0), { context: {}, nowMs: 0, userAgent })
  }
  expect(counts.drain()?.evaluations).toMatchObject([
    { counts: [{ times: 100 }], clients: [joinClientLabel('Firefox', 'shop'), joinClientLabel('curl', 'nightly')] },
  ])
  expect(counts.drain()).toBeUndefined()
})
