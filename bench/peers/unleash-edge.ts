import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  type CompanyFlag,
  type Comparison,
  comparisonsOf,
  conditionOf,
  hasRollout,
  percentOf,
  segments,
  users,
} from '../support/company.ts'
import { answered, type Peer } from './peer.ts'

const token = '*:development.benchmark'

function constraintOf({ attribute, op, values }: Comparison): object {
  const contextName = attribute === 'targetingKey' ? 'userId' : attribute
  const operator = { in: 'IN', endsWith: 'STR_ENDS_WITH', semverGt: 'SEMVER_GT', gte: 'NUM_GTE' }[op]
  return { contextName, operator, ...(op === 'in' || op === 'endsWith' ? { values } : { value: String(values[0]) }) }
}

/** Returns a feature that is on if one of its strategies matches: a rule, or the rollout for all other users. */
function featureOf(flag: CompanyFlag): object {
  const { rules, prerequisites = [] } = flag.environments.production
  const always = { name: 'default', parameters: {}, constraints: [] }
  const strategies: object[] = rules.map(({ if: condition }) =>
    'segment' in condition
      ? { ...always, segments: [segments.findIndex(({ key }) => key === condition.segment) + 1] }
      : { ...always, constraints: comparisonsOf(condition).map(constraintOf) },
  )
  const parameters = { rollout: String(percentOf(flag)), stickiness: 'userId', groupId: flag.key }
  if (percentOf(flag) > 0)
    strategies.push(hasRollout(flag) ? { ...always, name: 'flexibleRollout', parameters } : always)
  const dependencies = prerequisites.map(({ flag }) => ({ feature: flag }))
  return {
    name: flag.key,
    type: 'release',
    enabled: strategies.length > 0,
    project: 'default',
    strategies,
    dependencies,
  }
}

/** Runs offline with features from a file: https://github.com/Unleash/unleash-edge/blob/main/CLI.md */
export const unleashEdge: Peer = {
  command: 'unleash-edge',
  versionArgs: ['--version'],
  unequal:
    'its front-end API has no question for one flag, so that it is asked for all of one; it does not know OFREP, entity tags and reasons',
  hasPrerequisites: true,
  documentOf: (flags) => ({
    version: 2,
    features: flags.map(featureOf),
    segments: segments.map(({ key }, i) => ({ id: i + 1, constraints: [constraintOf(conditionOf(key))] })),
  }),
  async prepare(asked, folder, port) {
    const file = join(folder, 'features.json')
    await writeFile(file, JSON.stringify(unleashEdge.documentOf(answered[asked])))
    const server = ['--port', `${port}`, '--interface', '127.0.0.1', '--workers', '1']
    return [...server, 'offline', '--bootstrap-file', file, '--client-tokens', token, '--frontend-tokens', token]
  },
  question: () => ({
    method: 'POST',
    headers: { authorization: token },
    requests: users.map(({ targetingKey, orders, ...texts }) => ({
      path: '/api/frontend/all',
      body: JSON.stringify({ userId: targetingKey, properties: { ...texts, orders: `${orders}` } }),
    })),
  }),
  valuesOf(response) {
    const { toggles } = response as {
      readonly toggles: readonly { readonly name: string; readonly enabled: boolean }[]
    }
    return new Map(toggles.map(({ name, enabled }) => [name, enabled]))
  },
}
