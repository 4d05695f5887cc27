import { randomInt } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:net'

/** Returns the first occupied TCP port on `host` of the `count` ports from `basePort`, or null if all are free. */
export async function firstTakenPort(host: string, basePort: number, count: number): Promise<number | null> {
  for (let port = basePort; port < basePort + count; port++) if (!(await isFree(host, port))) return port
  return null
}

function isFree(host: string, port: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const server = createServer()
    server.once('error', (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRINUSE' ? resolve(false) : reject(error),
    )
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(true)))
  })
}

/** Returns a free TCP port on loopback. It is below the ephemeral range, so no outgoing connection takes it first. */
export async function freeTcpPort(): Promise<number> {
  for (;;) {
    const port = randomInt(11_000, 32_768)
    if (await isFree('127.0.0.1', port)) return port
  }
}

/** Returns a free UDP port on loopback. */
export async function freeUdpPort(): Promise<number> {
  const socket = createSocket('udp4').bind(0, '127.0.0.1')
  await once(socket, 'listening')
  const { port } = socket.address()
  socket.close()
  await once(socket, 'close')
  return port
}
