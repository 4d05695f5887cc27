import { expect, test } from 'vitest'
import { RejectedError } from '../../src/cli/command-error.ts'
import { signIn } from '../../src/cli/connection/sign-in.ts'
import { slowDownSeconds } from '../conformance/contracts/openid-connect.ts'

const device = {
  userCode: 'ABCD',
  url: 'https://id.example/device',
  ticket: 't',
  intervalSeconds: 3,
  expiresInSeconds: 60,
}
const session = { token: 'a-token', expiresInSeconds: 3_600 }
const terminal = { err: () => undefined, watched: false }

/** Returns each response once, in order. */
function responding(responses: unknown[]) {
  return {
    async request() {
      const response = responses.shift()
      if (response instanceof Error) throw response
      return response
    },
  }
}

test('login asks less often each time that the provider wants it, and continues after a node was overloaded', async () => {
  const busy = new RejectedError(503, 'The identity provider cannot be used.', [])
  const responses = [device, { pending: true }, { pending: true, slowDown: true }, busy, { pending: true }, session]
  const waitedMs: number[] = []
  const signedIn = await signIn(responding(responses), terminal, async (ms) => void waitedMs.push(ms))
  expect(signedIn).toEqual({ apiKey: 'a-token' })
  expect(waitedMs).toEqual([0, 0, 1, 2, 2].map((times) => (3 + times * slowDownSeconds) * 1_000))
})

test('login ends with the reason when the provider refuses', async () => {
  const rejected = new RejectedError(401, 'The identity provider refused: access denied. Sign in again.', [])
  await expect(signIn(responding([device, rejected]), terminal, async () => undefined)).rejects.toBe(rejected)
})
