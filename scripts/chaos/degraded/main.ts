import { parseArgs } from 'node:util'
import { keep } from '../../../bench/support/report.ts'
import { whyNoVirtualNetwork } from '../../../test/support/cluster/virtual-network.ts'
import { type FaultName, faults } from './faults.ts'
import { runScenario } from './run.ts'

const usage = `Usage: node scripts/chaos/degraded/main.ts [--proxies nginx,haproxy] [--imports 0,5000] [--faults a,b]

Degrades one of three nodes behind a real proxy, and reports the damage. Each combination takes about 25 seconds.
Needs root, iproute2, nftables and the proxies. Exits with 1 if a write is lost without a warning.

Faults: ${Object.keys(faults).join(', ')}`

const { values } = parseArgs({
  options: {
    proxies: { type: 'string', default: 'nginx,haproxy' },
    imports: { type: 'string', default: '0,5000' },
    faults: { type: 'string', default: Object.keys(faults).join() },
    help: { type: 'boolean' },
  },
})
const names = values.faults.split(',')
if (values.help || !names.every((name): name is FaultName => Object.hasOwn(faults, name))) {
  console.log(usage)
  process.exit(values.help ? 0 : 2)
}
const whyNot = whyNoVirtualNetwork()
if (whyNot !== null) throw new Error(`Cannot inject network faults: ${whyNot}.`)
// Each network is removed when this process ends.
process.setMaxListeners(0)
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130))

const rows = []
for (const importedFlags of values.imports.split(',').map(Number))
  for (const fault of names)
    for (const proxy of values.proxies.split(',')) {
      const scenario = { proxy, fault, importedFlags }
      rows.push({ ...scenario, ...(await runScenario(scenario)) })
      console.log(JSON.stringify(rows.at(-1)))
    }
keep('degraded', { rows })
process.exit(rows.some(({ lostWithoutWarning }) => lostWithoutWarning > 0) ? 1 : 0)
