import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runCli } from '../../../src/cli/cli.ts'
import { startFakeNode } from '../../cli/fake-node.ts'
import { recordingTerminal } from '../../cli/recording-terminal.ts'
import { temporaryFolder } from '../../cli/temporary-folder.ts'

const blockedBy = { flags: ['new-cart'], segments: [], clients: ['okhttp'] }
const stale = {
  days: 14,
  countedSince: '2026-01-31T00:00:00.000Z',
  flags: [
    { namespace: 'default', key: 'old', reasons: ['unused'], lastEvaluatedAt: null, owner: 'payments', blockedBy },
    { namespace: 'shop', key: 'done', reasons: ['oneSided'], variation: 'on', lastEvaluatedAt: null, blockedBy },
  ],
}

async function run(response: unknown, ...argv: string[]) {
  const node = await startFakeNode(200, response)
  const { terminal, output } = recordingTerminal()
  const code = await runCli(['stale', ...argv], { FLAGS_URL: node.url }, async () => undefined, terminal)
  return { code, ...output, heard: node.heard }
}

test('stale lists the reasons for each flag and its remaining users, and fails with --fail', async () => {
  const { code, out, heard } = await run(stale, '--days', '14')
  expect(code).toBe(0)
  expect(heard[0]?.url).toBe('/api/v1/reports/stale?days=14')
  expect(out).toMatch(/^old +no evaluations in 14 days +never +payments +new-cart, okhttp +remove its uses$/m)
  expect(out).toMatch(/^shop done +"on" for all users in 14 days/m)
  expect(await run(stale, '--fail')).toMatchObject({ code: 1, err: expect.stringContaining('2 flags are stale') })
  expect(await run({ ...stale, flags: [] }, '--fail')).toMatchObject({ code: 0, out: 'No flag is stale.\n' })
})

test('stale reports that the evaluation counts are too recent', async () => {
  const countedSince = new Date(Date.now() - 3_600_000).toISOString()
  expect((await run({ ...stale, countedSince, flags: [] })).out).toContain(`counted only since ${countedSince}`)
})

test('stale names the source code that contains a flag, or says that there is none', async () => {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'cart.ts'), "const isOn = flags.isEnabled('old')\nuse('old')\n")
  const { out } = await run(stale, '--source', folder)
  expect(out).toMatch(/^FLAG .* IN SOURCE CODE +NEXT STEP$/m)
  expect(out).toMatch(new RegExp(`^old .* ${join(folder, 'cart.ts')}:1 and 1 more +remove its uses$`, 'm'))
  expect(out).toMatch(/^shop done .* none +remove its uses$/m)
  const { flags } = JSON.parse((await run(stale, '--source', folder, '--json')).out)
  expect(flags[0].source).toHaveLength(2)
})
