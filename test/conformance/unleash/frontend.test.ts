import fc from 'fast-check'
import { UnleashClient } from 'unleash-proxy-client'
import { expect, onTestFinished, test } from 'vitest'
import { createTestbed } from '../../http/testbed.ts'
import { inputCount } from '../../support/input-count.ts'
import { startRealNode } from '../real-node.ts'
import { states, unleashContexts } from './arbitraries.ts'
import { createUnleashClient } from './unleash-twin.ts'

const numRuns = inputCount()

interface Toggle {
  readonly name: string
  readonly enabled: boolean
  readonly variant: object
}

test('browsers get for random features and contexts what the SDK for servers evaluates', async () => {
  const { send } = await createTestbed()
  await fc.assert(
    fc.asyncProperty(states, fc.array(unleashContexts, { minLength: 1, maxLength: 4 }), async (state, contexts) => {
      await send('POST', '/import?format=unleash&mode=replace', state)
      const client = createUnleashClient(state)
      for (const given of contexts) {
        // By default, a node uses its own time and the address of the client.
        const context = { currentTime: '2026-03-01T00:00:00.000Z', remoteAddress: '10.0.0.7', ...given }
        const { toggles } = (await send('POST', '/api/frontend/all', { context })).json as { toggles: Toggle[] }
        for (const { name, enabled, variant } of toggles) {
          expect(enabled, `${name} for ${JSON.stringify(context)}`).toBe(client.isEnabled(name, context))
          expect(variant).toMatchObject(JSON.parse(JSON.stringify(client.getVariant(name, context))))
        }
      }
    }),
    { numRuns },
  )
})

test('the published SDK for browsers, unchanged, follows a node and its user', async () => {
  const node = await startRealNode()
  const rules = [{ if: { attribute: 'plan', op: 'eq', values: ['pro'] }, serve: { variation: 'blue' } }]
  const variations = { red: 'r', blue: 'b' }
  await node.call('POST', '/flags', {
    key: 'color',
    type: 'string',
    variations,
    rules,
    enabled: true,
    fallthrough: { variation: 'red' },
  })
  const client = new UnleashClient({
    url: `${node.url}/api/frontend`,
    clientKey: 'none',
    appName: 'shop',
    // The default of 30 s would only prolong the test.
    refreshInterval: 1,
    fetch,
    createAbortController: () => new AbortController(),
  })
  onTestFinished(() => client.stop())
  await client.start()
  expect(client.getVariant('color')).toMatchObject({ name: 'red', payload: { type: 'string', value: 'r' } })
  await client.updateContext({ userId: 'ann', properties: { plan: 'pro' } })
  expect(client.getVariant('color')).toMatchObject({ name: 'blue' })
  await node.call('PATCH', '/flags/color', { enabled: false })
  await expect.poll(() => client.isEnabled('color')).toBe(false)
})
