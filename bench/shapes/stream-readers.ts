import { connect, type Socket } from 'node:net'
import { type CompanyNode, type Namespace, send } from '../support/company-node.ts'
import type { Shape } from './shapes.ts'

const input = Buffer.allocUnsafeSlow(64 * 1024)
const accepted = 'schema=3;protocol=2'
type Kind = Extract<Shape['request'], string>
const question = /event: confirm\ndata: (.*)\n/

/** Clients with an event stream, and with a second connection for their confirmations. */
export class StreamReaders {
  readonly #node: CompanyNode
  readonly #namespace: Namespace
  readonly #kind: Kind
  readonly #sockets: Socket[] = []
  #headers = ''
  #streams = 0
  #missing = 0
  #allDone = Promise.withResolvers<void>()
  #bytes = 0
  #changes = 0

  constructor(node: CompanyNode, namespace: Namespace, kind: Kind) {
    this.#node = node
    this.#namespace = namespace
    this.#kind = kind
  }

  /** Opens the streams. Each change reaches all of them. */
  async open(streams: number): Promise<this> {
    this.#streams = streams
    const key = await this.#node.makeKey(this.#namespace)
    const headers = { 'x-api-key': key, accept: `application/json;${accepted}` }
    // Earlier releases resume at a root.
    const { root, position = root } = JSON.parse(await (await fetch(`${this.#node.url}/ruleset`, { headers })).text())
    this.#headers = `host: flags.example\r\nx-api-key: ${key}\r\nlast-event-id: ${position}\r\n`
    await this.#reconnect()
    return this
  }

  async #reconnect(): Promise<void> {
    for (const socket of this.#sockets.splice(0)) socket.resetAndDestroy()
    const batch = 100
    for (let opened = 0; opened < this.#streams; opened += batch)
      await this.#expect(batch, () => {
        for (let i = 0; i < batch; i++) this.#openClient(this.#headers)
      })
  }

  /** Changes a flag until the clients have received `count` events. Resolves to the mean bytes of an event. */
  async send(count: number): Promise<number> {
    const [flag, query] = ['/flags/streamed', `?namespace=${this.#namespace}`]
    this.#bytes = 0
    for (let events = 0; events < count; events += this.#streams) {
      if (this.#kind === 'reconnection') {
        await this.#reconnect()
        continue
      }
      const enabled = this.#changes++ % 2 === 0
      await this.#expect(this.#streams, () => send(this.#node, 'PUT', flag + query, { enabled }))
      if (this.#kind === 'confirmation')
        await this.#expect(this.#streams, () => send(this.#node, 'GET', `${flag}/reach${query}`))
    }
    return this.#bytes / count
  }

  /** Resolves when the clients have received this number of responses and changes. */
  async #expect(count: number, cause: () => unknown): Promise<void> {
    this.#missing = count
    this.#allDone = Promise.withResolvers()
    await Promise.all([cause(), this.#allDone.promise])
  }

  #openClient(headers: string): void {
    const confirming = this.#kind === 'confirmation' ? this.#connect(() => this.#countDone()) : undefined
    const stream = this.#connect((text) => {
      this.#bytes += text.length
      if (/^HTTP|^event: (?!confirm|state)/m.test(text)) this.#countDone()
      const [, body] = question.exec(text) ?? []
      const head = `POST /stream HTTP/1.1\r\n${headers}content-type: application/json\r\n`
      if (body) confirming?.write(`${head}content-length: ${body.length}\r\n\r\n${body}`)
    })
    stream.write(`GET /stream?definitions=true HTTP/1.1\r\n${headers}accept: text/event-stream;${accepted}\r\n\r\n`)
    this.#sockets.push(stream)
  }

  #countDone(): void {
    if (--this.#missing === 0) this.#allDone.resolve()
  }

  #connect(onText: (text: string) => void) {
    const { hostname: host, port } = new URL(this.#node.url)
    function callback(length: number): boolean {
      const text = input.toString('latin1', 0, length)
      if (/^HTTP\/1.1 (?!200)/.test(text)) throw new Error(text)
      onText(text)
      return true
    }
    return connect({ host, port: Number(port), noDelay: true, onread: { buffer: input, callback } })
  }
}
