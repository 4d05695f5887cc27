import { expect, test } from 'vitest'
import { kinds } from '../../../scripts/fuzz-wire/inputs.ts'
import { fuzzWire } from '../../../scripts/fuzz-wire/run.ts'
import { randomSeed } from '../../support/random-seed.ts'

/** `npm run fuzz:wire` sends millions. */
test.each([false, true])(
  'thousands of garbled datagrams and hundreds of bulk bodies leave a node as it was, mesh key: %s',
  async (keyed) => {
    const log = () => undefined
    const report = await fuzzWire({ datagrams: 5_000, bodies: 500, seed: randomSeed, keyed, log })
    expect(report.faults.join('\n'), `seed ${randomSeed}`).toBe('')
    expect(report.datagramsReached).toBeGreaterThanOrEqual(5_000)
    expect(report.bodiesAnswered).toBe(500)
    expect(report.evaluations).toBeGreaterThan(10)
    // Confirms that each kind of input was generated and each cause of a drop occurred.
    for (const kind of kinds) expect(report.made[kind]).toBeGreaterThan(250)
    const causes = [
      'malformed',
      'foreign_mesh',
      'too_large',
      'unknown_version',
      ...(keyed ? ['bad_seal', 'replayed'] : []),
    ]
    for (const cause of causes) expect(report.drops[`flags_mesh_dropped_${cause}_total`], cause).toBeGreaterThan(0)
    for (const cause of ['corrupt', 'malformed', 'version'])
      expect(report.drops[`flags_replica_packets_dropped_${cause}_total`], cause).toBeGreaterThan(0)
  },
)
