import { expect, test } from 'vitest'
import { ask } from '../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../support/cluster/node-process.ts'

test('the log distinguishes ignored settings from those that apply but may be wrong', async () => {
  const args = ['--advertise', '::1']
  const env = { FLAGS_COLOUR: 'red' }
  const { log } = await startNode({ dataDir: ':memory:', cluster: uniqueCluster(), args, env })
  expect(log.filter(({ level }) => level === 'warn')).toMatchObject([
    { msg: 'setting ignored', reason: expect.stringContaining('FLAGS_COLOUR is unknown') },
    {
      msg: 'peers may not reach this node',
      reason: '--advertise ::1 is IPv6, but --host 127.0.0.1 accepts only IPv4.',
    },
  ])
})

test('a copy of a mesh names the webhooks that it shares with the original', async () => {
  const dataDir = makeDirectory()
  const original = await startNode({ dataDir, cluster: uniqueCluster(), args: ['--hooks-private'] })
  const hook = await ask(original, 'POST', '/hooks', { url: 'http://127.0.0.1:9/', events: ['flag.changed'] })
  await original.end('SIGTERM')
  const { log } = await startNode({ dataDir, cluster: uniqueCluster(), args: ['--rename-mesh', '--hooks-private'] })
  const msg = 'the copy sends messages to the webhooks of the original mesh'
  expect(log.find((line) => line.msg === msg)).toMatchObject({ level: 'warn', ids: [hook?.body.id] })
})
