import { execFile } from 'node:child_process'
import { delimiter, join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { createTestbed } from '../../http/testbed.ts'

const root = join(import.meta.dirname, '../../..')
const env = { ...process.env, PATH: [join(root, 'node_modules/.bin'), process.env.PATH].join(delimiter) }

/** The tools, and their output after rejected requests. Slow responses are not a fault of the script. */
const tools = [
  ['autocannon', /non 2xx/],
  ['wrk', /Non-2xx/],
  ['vegeta', /Status Codes .* [345]\d\d:/],
  ['oha', /^ +\[[345]\d\d\]/m],
  ['k6', /✗/],
] as const

for (const [tool, failure] of tools) {
  test(`the script for ${tool} evaluates at a node`, async () => {
    const { app, send } = await createTestbed()
    await send('POST', '/flags', { key: 'new-checkout', enabled: true })
    const url = await app.listen({ host: '127.0.0.1', port: 0 })
    const options = { env: { ...env, FLAGS_URL: url, SECONDS_LONG: '1', RATE: '50' } }
    const { stdout, stderr } = await promisify(execFile)(join(root, `bench/external/${tool}.sh`), options)
    expect(stdout + stderr).not.toMatch(failure)
    const { text } = await send('GET', '/metrics')
    expect(Number(/flags_evaluations_total\{reason="STATIC"\} (\d+)/.exec(text)?.[1])).toBeGreaterThan(0)
  })
}
