import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { freeTcpPort } from '../../scripts/cluster/free-ports.ts'
import { type CompanyFlag, type Comparison, comparisonsOf, hasRollout, percentOf } from '../support/company.ts'
import { ofrep, type Peer, storedFor } from './peer.ts'

function logicOf({ attribute, op, values }: Comparison): object {
  const [actual, value] = [{ var: attribute }, values[0]]
  return {
    in: { in: [actual, values] },
    endsWith: { ends_with: [actual, value] },
    semverGt: { sem_ver: [actual, '>', value] },
    gte: { '>=': [actual, value] },
  }[op]
}

function flagOf(flag: CompanyFlag): object {
  const percent = percentOf(flag)
  const fractional = [
    ['on', percent],
    ['off', 100 - percent],
  ]
  const defaultVariant = percent === 100 ? 'on' : 'off'
  const last = hasRollout(flag) ? { fractional } : defaultVariant
  const rules = flag.environments.production.rules.flatMap((rule) => [
    { and: comparisonsOf(rule.if).map(logicOf) },
    'on',
  ])
  const targeting = rules.length > 0 ? { if: [...rules, last] } : hasRollout(flag) ? last : undefined
  return { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant, targeting }
}

/** https://flagd.dev/reference/flagd-cli/flagd_start/ */
export const flagd: Peer = {
  command: 'flagd',
  versionArgs: ['version'],
  unequal: 'it has no prerequisites, and its answers carry no version of a flag',
  hasPrerequisites: false,
  documentOf: (flags) => ({ flags: Object.fromEntries(flags.map((flag) => [flag.key, flagOf(flag)])) }),
  async prepare(asked, folder, port) {
    const file = join(folder, 'flags.json')
    await writeFile(file, JSON.stringify(flagd.documentOf(storedFor(asked))))
    const others = await Promise.all(
      ['--port', '--management-port', '--sync-port'].map(async (name) => [name, `${await freeTcpPort()}`]),
    )
    return ['start', '--uri', `file:${file}`, '--ofrep-port', `${port}`, ...others.flat()]
  },
  ...ofrep,
}
