/** The message that undici, the `fetch` of Node.js, publishes before it sends request headers. */
interface Sending {
  readonly request: { readonly origin: unknown; readonly path: string }
  readonly socket: { unref(): void }
}
interface Channels {
  subscribe(name: string, listener: (message: unknown) => void): void
  unsubscribe(name: string, listener: (message: unknown) => void): void
}
interface NodeProcess {
  getBuiltinModule?(name: 'node:diagnostics_channel'): Channels
  once?(event: 'beforeExit', act: () => void): void
}

const { process: named } = globalThis as { readonly process?: NodeProcess }
/** The edge runtime of Next.js has a `process` whose functions throw. */
const process = 'EdgeRuntime' in globalThis ? undefined : named
/** False in browsers and apps, which users leave without closing the client. */
export const saysGoodbye = !!process?.getBuiltinModule
const sendHeaders = 'undici:client:sendHeaders'

/**
 * Allows a Node.js process to exit while the response to this URL is open, so that scripts need not close their client.
 * `fetch` has no option for this. Returns a function to call once the response has started, or undefined on other
 * platforms.
 */
export function releaseProcess(url: string): (() => void) | undefined {
  const channels = process?.getBuiltinModule?.('node:diagnostics_channel')
  if (!channels) return undefined
  const { href } = new URL(url)
  const listener = (message: unknown) => {
    const { request, socket } = message as Sending
    if (`${request.origin}${request.path}` === href) socket.unref()
  }
  channels.subscribe(sendHeaders, listener)
  return () => channels.unsubscribe(sendHeaders, listener)
}

/** The clients to close, flushing their reports, when the process is about to exit because it has no more work. */
export const openClients = new Set<{ close(): unknown }>()
process?.once?.('beforeExit', () => {
  for (const client of openClients) client.close()
})

/** Keeps a timer from holding a Node.js process open. Browser timers are plain numbers, and need nothing. */
export function unrefTimer<Timer>(timer: Timer): Timer {
  ;(timer as { unref?: () => void }).unref?.()
  return timer
}
