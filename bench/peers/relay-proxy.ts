import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type CompanyFlag, type Comparison, comparisonsOf, hasRollout, percentOf } from '../support/company.ts'
import { ofrep, type Peer, storedFor } from './peer.ts'

function queryOf({ attribute, op, values }: Comparison): string {
  const [value] = values
  const list = values.map((one) => `"${one}"`).join(', ')
  const rest = { in: `in [${list}]`, endsWith: `ew "${value}"`, semverGt: `gt ${value}`, gte: `ge ${value}` }[op]
  return `${attribute} ${rest}`
}

function flagOf(flag: CompanyFlag): object {
  const on = percentOf(flag)
  return {
    variations: { on: true, off: false },
    targeting: flag.environments.production.rules.map((rule) => ({
      query: comparisonsOf(rule.if).map(queryOf).join(' and '),
      variation: 'on',
    })),
    defaultRule: hasRollout(flag) ? { percentage: { on, off: 100 - on } } : { variation: on > 0 ? 'on' : 'off' },
  }
}

/** The relay proxy of GO Feature Flag: https://gofeatureflag.org/docs/relay-proxy/configure-relay-proxy */
export const relayProxy: Peer = {
  command: 'relayproxy',
  versionArgs: ['--version'],
  unequal:
    'it has no prerequisites and no segments, so its rules contain their lists; its answers carry no version of a flag',
  hasPrerequisites: false,
  documentOf: (flags) => Object.fromEntries(flags.map((flag) => [flag.key, flagOf(flag)])),
  async prepare(asked, folder, port) {
    const [flags, config] = [join(folder, 'flags.json'), join(folder, 'goff-proxy.json')]
    await writeFile(flags, JSON.stringify(relayProxy.documentOf(storedFor(asked))))
    const retrievers = [{ kind: 'file', path: flags }]
    await writeFile(config, JSON.stringify({ server: { host: '127.0.0.1', port }, fileFormat: 'json', retrievers }))
    return ['--config', config]
  },
  ...ofrep,
}
