import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, constants, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { makeDirectory, runMain, spawnForTest } from '../support/cluster/node-process.ts'
import { until } from '../support/cluster/until.ts'

const options = ['--port', '0', '--mesh-port', '0', '--multicast', 'off', '--data-dir']

test('a node ends with the reason if its data directory cannot be created', async () => {
  const file = join(makeDirectory(), 'file')
  writeFileSync(file, '')
  const reasons = {
    '/proc/flags-mesh/data': 'E',
    [file]: `${file} is a file`,
    [join(file, 'data')]: `${file} is a file`,
  }
  for (const [path, reason] of Object.entries(reasons)) {
    const { code, err } = await runMain([...options, path])
    expect(err).toContain(`The data directory ${path} cannot be used (${reason}`)
    expect(code).toBe(1)
  }
})

test('a signal ends a starting node whose disk does not respond', async () => {
  const directory = makeDirectory()
  // Reading a named pipe waits for its writer, as a failed disk does.
  const pipe = join(directory, 'flags.mesh')
  execFileSync('mkfifo', [pipe])
  const child = spawnForTest([...options, directory])
  const writer = await until('the node reads the directory', async () => {
    try {
      return openSync(pipe, constants.O_WRONLY | constants.O_NONBLOCK)
    } catch {
      return null
    }
  })
  onTestFinished(() => closeSync(writer))
  const exited = once(child, 'exit')
  const signalledMs = performance.now()
  child.kill('SIGTERM')
  await exited
  // An order for a running node can take 25 s.
  expect(performance.now() - signalledMs).toBeLessThan(20_000)
})
