import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { onInput } from '../../../src/http/transport/shared-input.ts'

/** Returns both ends of a connection. */
async function open(): Promise<{ client: Socket; accepted: Socket }> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
  const [accepted] = (await once(server, 'connection')) as [Socket]
  onTestFinished(() => {
    for (const socket of [client, accepted]) socket.destroy()
    server.close()
  })
  return { client, accepted }
}

test('connections read into one buffer, for which Node.js must provide the option onread', async () => {
  const buffers = new Set<unknown>()
  const texts: string[] = []
  for (const text of ['first', 'second']) {
    const { client, accepted } = await open()
    onInput(accepted, (bytes) => {
      buffers.add(bytes.buffer)
      texts.push(bytes.toString())
    })
    await setImmediate()
    client.end(text)
    await once(accepted, 'end')
  }
  expect([texts, buffers.size]).toEqual([['first', 'second'], 1])
})

test('a paused connection delivers nothing, and later all data in order', async () => {
  const { client, accepted } = await open()
  const sent = Array.from({ length: 200_000 }, (_, i) => i).join()
  let [received, whilePaused] = ['', 0]
  onInput(accepted, (bytes) => {
    if (accepted.isPaused()) whilePaused++
    received += bytes.toString()
    // Node.js reads although the connection is paused, as it does after a late event `resume`.
    accepted.pause().read(0)
    void setImmediate()
      .then(() => setImmediate())
      .then(() => accepted.resume())
  })
  client.end(sent)
  await once(accepted, 'end')
  expect([received === sent, whilePaused]).toEqual([true, 0])
})
