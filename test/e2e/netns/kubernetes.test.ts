import { createSocket } from 'node:dgram'
import { get } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { ask, convergence } from '../../support/cluster/api.ts'
import { until } from '../../support/cluster/until.ts'
import { type Pod, Pods } from './pods.ts'

/**
 * Five pods drain for 5 s each, one after another, possibly on a busy machine. That takes longer than other tests in
 * this folder.
 */
const updateTimeoutMs = 10 * 60_000

let pods: Pods

beforeEach(() => {
  pods = new Pods(5)
})

afterEach(() => pods.stop())

/**
 * Sends a request on a new connection. Returns the status of the response, or null without one. `fetch` would reuse a
 * connection and miss failures of new ones.
 */
function getAnew(url: string, key: string): Promise<number | null> {
  return new Promise((resolve) => {
    const request = get(url, { agent: false, headers: { 'x-api-key': key } }, (response) => {
      response.resume().once('end', () => resolve(response.statusCode ?? null))
    })
    request.once('error', () => resolve(null))
  })
}

/** Sends requests in a loop with increasing numbers until stopped. Reports those without the expected status. */
function startAsking(status: number, request: (i: number) => Promise<number | null>) {
  const failures: string[] = []
  let asked = 0
  let stopped = false
  const running = (async () => {
    while (!stopped) {
      const response = await request(asked++)
      if (response !== status) failures.push(`${asked - 1}: ${response ?? 'no answer'}`)
      await delay(20)
    }
  })()
  return {
    async stop() {
      stopped = true
      await running
      return { asked, failures }
    },
  }
}

test(
  'a rolling update of five pods with the settings of the chart fails no write and no evaluation, and loses none',
  async () => {
    await pods.start()
    const { adminKey } = pods
    await convergence(pods.all, adminKey)
    const service = await pods.service()
    expect((await ask(service, 'POST', '/flags', { key: 'asked' }, adminKey))?.status).toBe(201)
    await convergence(pods.all, adminKey)

    const writing = startAsking(201, async (i) => {
      const response = await ask(service, 'POST', '/flags', { key: `written-${i}` }, adminKey)
      return response?.status ?? null
    })
    const evaluating = startAsking(200, (i) => getAnew(`${service.url}/flags/asked/evaluate?user_id=${i}`, adminKey))
    await pods.rollingUpdate()
    const [writes, evaluations] = [await writing.stop(), await evaluating.stop()]

    expect({ writes: writes.failures, evaluations: evaluations.failures }).toEqual({ writes: [], evaluations: [] })
    expect(Math.min(writes.asked, evaluations.asked)).toBeGreaterThan(100)
    await convergence(pods.all, adminKey)
    for (const pod of pods.all) {
      const response = await ask(pod, 'GET', '/export', undefined, adminKey)
      expect(response?.body.flags).toHaveLength(writes.asked + 1)
    }

    // The policy blocks gossip from other hosts.
    const pod = pods.all[0] as Pod
    const stranger = createSocket('udp4')
    await until('the policy has kept a datagram out', async () => {
      stranger.send('hello', 7946, pod.host.address)
      return pods.refused(pod) > 0 || null
    })
    stranger.close()
  },
  updateTimeoutMs,
)
