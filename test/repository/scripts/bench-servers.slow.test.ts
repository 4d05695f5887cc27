import { fork } from 'node:child_process'
import { once } from 'node:events'
import { expect, onTestFinished, test } from 'vitest'

test('the server of a benchmark loads its flags, answers, and ends with its driver', async () => {
  const server = fork(new URL('../../../bench/http-server.ts', import.meta.url), { execArgv: [] })
  onTestFinished(() => void server.kill())
  const exited = once(server, 'exit')
  const [ready] = await Promise.race([once(server, 'message'), exited])
  expect(ready).toHaveProperty('evaluate')
  expect((await fetch(ready.evaluate)).status).toBe(200)
  server.disconnect()
  expect(await exited).toEqual([0, null])
})
