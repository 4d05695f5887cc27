// @module-tag heavy

import fc from 'fast-check'
import { expect, test } from 'vitest'
import { inputCount } from '../../support/input-count.ts'
import { createNewTestbed } from '../testbed.ts'
import { interleave, type Request } from './interleave.ts'

const changes: readonly Request[] = [
  ['PATCH', '/flags/old?environment=qa', { enabled: false }],
  ['PATCH', '/flags/old?environment=qa', { rolloutPercentage: 0 }],
  ['PUT', '/flags/old?environment=qa', { enabled: false }],
  ['PATCH', '/flags?environment=qa', { old: { rolloutPercentage: 0 } }],
]

test.for(changes)('%s %s with %j reaches a flag at any pause of its rename', async (request) => {
  const property = fc.asyncProperty(fc.scheduler(), fc.noBias(fc.nat(30)), async (scheduler, startsAt) => {
    const bed = await createNewTestbed()
    await bed.send('POST', '/flags', { key: 'old', rolloutPercentage: 100 })
    const rename: Request = ['POST', '/flags/old/rename', { to: 'new' }]
    const responses = await interleave(bed, scheduler, [
      { request: rename, startsAt: 0 },
      { request, startsAt },
    ])
    expect(responses).toMatchObject([{ status: 200 }, { status: 200 }])
    expect((await bed.send('GET', '/flags/new/evaluate?environment=qa&user_id=u')).json).toMatchObject({ value: false })
  })
  await fc.assert(property, { numRuns: inputCount(6) })
})
