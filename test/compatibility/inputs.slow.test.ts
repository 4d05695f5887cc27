import { expect, test } from 'vitest'
import { runCli } from '../../src/cli/cli.ts'
import { createMeshToAsk } from '../cli/mesh-to-ask.ts'
import { brokenInputs, responseInputs } from './inputs.ts'
import { readRecorded, releases, signIn } from './recordings.ts'

const promise =
  'Programs, scripts and files that worked with an earlier release keep working. Accept this input with its earlier result.'

test('input of earlier releases is accepted with the same result', async () => {
  // The recorded nodes let people sign in, without which no environment can be protected.
  const { FLAGS_SIGN_IN_ISSUER: issuer, FLAGS_SIGN_IN_CLIENT: client } = signIn
  const provider = { issuer, client, secret: undefined, url: issuer, scope: 'openid', hours: 8 }
  const { env, urls } = await createMeshToAsk(0, { rateLimitPerMinute: 1_000, signIn: provider })
  const [url = ''] = urls
  const node = { runCli, url, admin: String(env.FLAGS_API_KEY), home: String(env.XDG_CONFIG_HOME) }
  const current = await responseInputs(node)
  for (const release of releases) {
    const recorded = JSON.parse(readRecorded(release, 'inputs.json.gz'))
    expect(Object.keys(recorded).length).toBeGreaterThan(100)
    expect(brokenInputs(release, recorded, current), `${release}: ${promise}`).toEqual([])
  }
})
