import type { Worker } from 'node:worker_threads'
import { expect, onTestFinished, vi } from 'vitest'
import { readConfig } from '../../src/config/config.ts'
import { startNode } from '../../src/node/node.ts'
import { uniqueCluster } from '../support/cluster/node-process.ts'
import { untilTrue } from '../support/cluster/until.ts'
import { testWith } from '../support/test-with.ts'

async function startWithWorkers() {
  /** The workers that have started to listen, in that order. */
  const workers: Worker[] = []
  const note = (worker: Worker) => void worker.on('message', ({ type }) => type === 'listening' && workers.push(worker))
  process.on('worker', note)
  const args = ['--port', '0', '--mesh-port', '0', '--multicast', 'off', '--data-dir', ':memory:', '--workers', '2']
  const node = await startNode(readConfig([...args, '--cluster', uniqueCluster(), '--log-level', 'error'], {}))
  onTestFinished(async () => {
    process.off('worker', note)
    await node.stop()
  })
  // Each request gets a new connection, which any worker can accept. An open one belongs to a single worker, and fetch
  // can reuse it before it notices that this worker has died.
  const headers = { connection: 'close' }
  const post = (path: string, body: object, more: Record<string, string> = {}) =>
    fetch(`${node.url}${path}`, {
      method: 'POST',
      headers: { ...headers, ...more, 'content-type': 'application/json' },
      body: JSON.stringify(body),
    })
  const evaluate = (key: string) => fetch(`${node.url}/flags/${key}/evaluate`, { headers })
  const read = async (path: string) => (await fetch(`${node.url}${path}`, { headers })).text()
  return { workers, post, evaluate, read }
}

testWith('Linux', process.platform === 'linux')(
  'a worker that dies is replaced, and no request to the others fails',
  async () => {
    const { workers, post, evaluate } = await startWithWorkers()
    await post('/flags', { key: 'f', enabled: true })
    expect(workers).toHaveLength(2)

    await workers[0]?.terminate()
    for (let i = 0; i < 50; i++) expect((await evaluate('f')).status).toBe(200)
    await untilTrue('the replacement listens', () => workers.length === 3)
    await workers[1]?.terminate()
    for (let i = 0; i < 50; i++) expect((await evaluate('f')).status).toBe(200)
  },
)

testWith('Linux', process.platform === 'linux')(
  'what was imported is there for whoever asks next, whichever worker answers',
  async () => {
    const { post, evaluate } = await startWithWorkers()
    for (const enabled of [true, false]) {
      const flags = Array.from({ length: 500 }, (_, i) => ({ key: `f-${i}`, enabled }))
      expect((await post('/import', { flags })).status).toBe(200)
      for (let i = 0; i < 500; i += 25) expect(await (await evaluate(`f-${i}`)).json()).toMatchObject({ enabled })
    }
  },
)

testWith('Linux', process.platform === 'linux')(
  'a worker that has not received the last write returns its result',
  async () => {
    const { workers, post, evaluate } = await startWithWorkers()
    await post('/flags', { key: 'f', enabled: true })
    expect(await (await evaluate('f')).json()).toMatchObject({ enabled: true })
    onTestFinished(() => void vi.restoreAllMocks())
    for (const worker of workers) vi.spyOn(worker, 'postMessage').mockReturnValue()
    expect((await post('/import', { flags: [{ key: 'f', enabled: false }] })).status).toBe(200)
    for (let i = 0; i < 10; i++) expect(await (await evaluate('f')).json()).toMatchObject({ enabled: false })
  },
)

testWith('Linux', process.platform === 'linux')(
  'workers answer experiments, polls, missing flags and unknown environments, and the main thread records them',
  async () => {
    const { post, read } = await startWithWorkers()
    const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }
    await post('/flags', { key: 'tested', rolloutPercentage: 50, experiment })
    await post('/flags', { key: 'child', enabled: true, prerequisites: [{ flag: 'tested', variations: ['on'] }] })
    const ofrep = '/ofrep/v1/evaluate/flags'
    const hotRequests = async () => Number(/^flags_http_hot_requests_total (\d+)/m.exec(await read('/metrics'))?.[1])
    // Workers proxy until they have the flags. Only their own requests to this route count as hot.
    await expect.poll(() => post(`${ofrep}/tested`, {}).then(hotRequests)).toBeGreaterThan(0)

    const paths = [`${ofrep}/tested`, `${ofrep}/child`, ofrep, `${ofrep}?keys=child`]
    for (let i = 0; i < 20; i++) await post(paths[i % paths.length] as string, { context: { targetingKey: `u-${i}` } })
    await post(ofrep, { context: { plan: 'free' } }, { 'if-none-match': '"old"' })
    expect((await post(`${ofrep}/planned`, {})).status).toBe(404)
    expect((await post(`${ofrep}/child?environment=typo`, {})).headers.get('flags-warning')).toContain('typo')

    const subjects = async () => JSON.parse(await read('/flags/tested/experiment')).subjects
    await expect.poll(subjects).toBe(20)
    await expect.poll(() => read('/flags/tested/reach')).toContain('"confirmed":1')
    await expect.poll(() => read('/metrics')).toMatch(/^flags_\w+\{environment="typo"\} 1$/m)
    await expect.poll(() => read('/metrics')).toMatch(/^flags_\w*missing\w*_total 1$/m)
  },
)
