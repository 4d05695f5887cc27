import fc from 'fast-check'
import { expect, test } from 'vitest'
import { FlagsClient } from '../../src/sdk/index.ts'
import { context, documents } from '../evaluation/arbitraries.ts'
import { inputCount } from '../support/input-count.ts'

// This file must not import the server, which loads all libraries.

test('a client loads the libraries of its environment from an export of all environments', async () => {
  const rules = [{ if: { attribute: 'email', op: 'matches', values: ['@example\\.org$'] }, serve: { variation: 'on' } }]
  const flag = {
    key: 'f',
    variations: { on: true, off: false },
    enabled: true,
    environments: { production: { rules } },
  }
  const client = await FlagsClient.connect({ environment: 'production', bootstrap: { flags: [flag] } as never })
  expect(client.evaluate('f', { email: 'ada@example.org' })).toMatchObject({ value: true, variation: 'on' })
})

test('a client loads the libraries of a ruleset before it uses it', async () => {
  await fc.assert(
    fc.asyncProperty(documents, context, async (bootstrap, asked) => {
      const client = await FlagsClient.connect({ bootstrap: bootstrap as never })
      // Otherwise, the client prints the faults of random flags.
      client.on('error', () => {})
      for (const key of client.keys())
        expect(client.evaluate(key, { ...asked }).errorDetails ?? '').not.toContain('was not loaded')
    }),
    { numRuns: inputCount(300) },
  )
})
