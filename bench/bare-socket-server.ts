import { readFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'

/**
 * Sends the body in the file `argv[2]` for every piece of data that it receives, without parsing HTTP. Clients must
 * send one request at a time, in one piece.
 */
const body = readFileSync(process.argv[2] as string)
const head = `HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n`
const response = Buffer.concat([Buffer.from(head), body])

const server = createServer((socket) => {
  socket.on('data', () => socket.write(response))
  socket.on('error', () => undefined)
})
server.listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`))
