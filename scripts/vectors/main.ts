import { writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { committed, vectorsText } from './vectors-text.ts'

const usage = `Writes test vectors for clients, with the results of the engine of the nodes (docs/protocol.md).

  node scripts/vectors/main.ts [--seed NUMBER] [--evaluations NUMBER] [--out FILE]

Without options, it updates the committed file.`

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: String(committed.seed) },
    evaluations: { type: 'string', default: String(committed.evaluations) },
    out: { type: 'string', default: committed.file },
    help: { type: 'boolean' },
  },
})
const [seed, evaluations] = [Number(values.seed), Number(values.evaluations)]
if (values.help || !Number.isInteger(seed) || !Number.isInteger(evaluations)) {
  console.log(usage)
  process.exit(values.help ? 0 : 2)
}
writeFileSync(values.out, vectorsText(seed, evaluations))
console.log(`Wrote at least ${evaluations} evaluations with the seed ${seed} to ${values.out}.`)
