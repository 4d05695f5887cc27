import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { answered, type Peer } from './peer.ts'

const token = '*:development.benchmark'

/**
 * Returns a feature that is on if one of its strategies matches. The first is the rule that serves `on`, the second is
 * the rollout for subjects without a matching rule.
 */
export function unleashFeature(name: string) {
  const constraint = (contextName: string, operator: string, values: object) => ({ contextName, operator, ...values })
  return {
    name,
    type: 'release',
    enabled: true,
    project: 'default',
    strategies: [
      {
        name: 'default',
        parameters: {},
        constraints: [
          constraint('country', 'IN', { values: ['FR', 'IT', name] }),
          constraint('plan', 'IN', { values: ['pro', name] }),
        ],
      },
      {
        name: 'flexibleRollout',
        parameters: { rollout: '50', stickiness: 'userId', groupId: name },
        constraints: [constraint('age', 'NUM_GTE', { value: '18' })],
      },
    ],
  }
}

/** Runs offline with features from a file: https://github.com/Unleash/unleash-edge/blob/main/CLI.md */
export const unleashEdge: Peer = {
  command: 'unleash-edge',
  versionArgs: ['--version'],
  unequal:
    'its front-end API has no question for one flag, so that it is asked for all of one; it does not know OFREP, entity tags and reasons',
  async prepare(asked, folder, port) {
    const file = join(folder, 'features.json')
    const features = Array.from({ length: answered[asked] }, (_, i) => unleashFeature(`flag-${i}`))
    await writeFile(file, JSON.stringify({ version: 2, features }))
    const server = ['--port', `${port}`, '--interface', '127.0.0.1', '--workers', '1']
    return [...server, 'offline', '--bootstrap-file', file, '--client-tokens', token, '--frontend-tokens', token]
  },
  question: (_asked, subjects) => ({
    method: 'POST',
    headers: { authorization: token },
    requests: subjects.map(({ targetingKey, country, plan, age }) => ({
      path: '/api/frontend/all',
      body: JSON.stringify({ userId: targetingKey, properties: { country, plan, age: `${age}` } }),
    })),
  }),
  valuesOf: (response) =>
    (response as { readonly toggles: readonly { readonly enabled: boolean }[] }).toggles.map(({ enabled }) => enabled),
}
