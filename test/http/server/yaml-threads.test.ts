import type { Worker } from 'node:worker_threads'
import { expect, onTestFinished, test } from 'vitest'
import { YamlThreads } from '../../../src/http/server/yaml-threads.ts'
import { heavy } from '../../support/heavy.ts'

/** Returns the threads that this process starts during the test. */
function startedThreads(): Worker[] {
  const started: Worker[] = []
  const add = (worker: Worker) => void started.push(worker)
  process.on('worker', add)
  onTestFinished(() => {
    process.off('worker', add)
    for (const worker of started) void worker.terminate()
  })
  return started
}

test('one thread parses all documents that arrive one after the other', async () => {
  const started = startedThreads()
  const threads = new YamlThreads()
  for (const text of ['a: 1', 'a: b: c', 'a: 2']) await threads.parse(text)
  expect(await threads.parse('a: [3]')).toEqual({
    value: { a: [3] },
    notes: { ambiguous: [], ignored: [], lacksSegments: false },
  })
  expect(started).toHaveLength(1)
  await Promise.all([threads.parse('a: 4'), threads.parse('a: 5')])
  expect(started).toHaveLength(2)
})

test('a thread ends with a document that takes too long', heavy, async () => {
  const [started, threads] = [startedThreads(), new YamlThreads(500)]
  const ended = new Promise((resolve) => process.once('worker', (worker) => worker.once('exit', resolve)))
  expect(await threads.parse('? '.repeat(1_000))).toEqual({ message: 'parsing takes more than 500 ms' })
  await ended
  expect([started.length, threads.busy]).toEqual([1, 0])
})
