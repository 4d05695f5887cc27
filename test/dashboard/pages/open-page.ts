import type { AddressInfo } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { Window } from 'happy-dom'
import { h, render } from 'preact'
import { useEffect } from 'preact/hooks'
import { expect, onTestFinished, vi } from 'vitest'
import { adminKey } from '../../http/access-keys.ts'
import type { Testbed } from '../../http/testbed.ts'
import { loadPage } from './load-page.ts'

/** The web page in happy-dom, connected to a node in the same process. */
export interface OpenPage {
  /** Waits for a visible text. */
  text(text: string | RegExp): Promise<void>
  /** Clicks the button, link, switch, checkbox or summary with this label, by default the last one. */
  click(label: string | RegExp, index?: number): Promise<void>
  /** Enters a text into the field with this label, and leaves the field. */
  enter(label: string, text: string): Promise<void>
  /** Presses a key in the element with this selector, by default the page. */
  press(selector: string, key: string): void
  /** All labels of buttons. */
  buttons(): readonly string[]
  open(path: string): void
}

/** What the page and Preact use of a browser, besides that of Node.js. */
const browserGlobals = [
  ...['document', 'location', 'history', 'localStorage', 'sessionStorage', 'dispatchEvent'],
  ...['addEventListener', 'removeEventListener', 'scrollTo', 'getComputedStyle', 'matchMedia', 'ResizeObserver'],
  ...['Element', 'HTMLElement', 'Event', 'FormData', 'PopStateEvent', 'IntersectionObserver'],
] as const
const clickable = 'button, a, summary, [role=switch], [type=checkbox], label:has([type=checkbox])'

let close = async () => {}

/** Opens a path of the page with a key or session, and closes the last page. */
export async function openPage({ app }: Pick<Testbed, 'app'>, path: string, secret?: string): Promise<OpenPage> {
  await close()
  if (!app.server.listening) await app.listen({ host: '127.0.0.1', port: 0 })
  const url = `http://127.0.0.1:${(app.server.address() as AddressInfo).port}`
  const window = new Window({ url: `${url}${path}` })
  const endWork = stubWork(url)
  for (const name of browserGlobals) {
    const value = window[name] as unknown
    vi.stubGlobal(name, typeof value === 'function' && /^[a-z]/.test(name) ? value.bind(window) : value)
  }
  const { App, apiKey, follow, isSignedIn, loadScreens } = await loadPage()
  apiKey.value = secret
  isSignedIn.value = secret !== undefined && secret !== adminKey
  render(h(App, {}), document.body)
  void follow()
  void loadScreens()
  close = async () => {
    close = async () => {}
    render(null, document.body)
    await effectsDone()
    await endWork()
    vi.unstubAllGlobals()
    await window.happyDOM.close()
  }
  onTestFinished(() => close())
  const find = (label: string | RegExp, index = -1) =>
    [...document.body.querySelectorAll<HTMLElement>(clickable)].filter((one) => matches(labelOf(one), label)).at(index)
  return {
    text: (text) => expect.poll(() => textOf(document.body)).toMatch(text),
    async click(label, index) {
      await expect.poll(() => find(label) !== undefined, { message: String(label) }).toBe(true)
      find(label, index)?.click()
    },
    async enter(label, text) {
      const field = () => fieldOf(label)
      await expect.poll(() => field() !== undefined, { message: label }).toBe(true)
      const input = field() as HTMLInputElement
      input.value = text
      input.dispatchEvent(new Event('input', { bubbles: true }))
      input.dispatchEvent(new Event('change', { bubbles: true }))
    },
    press(selector, key) {
      const { KeyboardEvent } = document.defaultView as unknown as typeof globalThis
      document.querySelector(selector)?.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }))
    },
    buttons: () => [...document.body.querySelectorAll('button')].map(labelOf),
    open(next) {
      history.pushState(null, '', `${url}${next}`)
      dispatchEvent(new PopStateEvent('popstate'))
    },
  }
}

/** Lets the next request of the page to a path with this end fail without a response. Returns whether it has. */
export function failOnce(end: string): () => boolean {
  const send = fetch
  let hasFailed = false
  vi.stubGlobal('fetch', (path: string, init: RequestInit) => {
    if (hasFailed || !path.split('?')[0]?.endsWith(end)) return send(path, init)
    hasFailed = true
    return Promise.reject(new TypeError('Failed to fetch'))
  })
  return () => hasFailed
}

/**
 * Waits for the effects of this page. Preact runs the effects of all pages in one queue, and starts it only when it was
 * empty, so an effect that is left behind would stop those of the next page.
 */
async function effectsDone(): Promise<void> {
  const place = document.createElement('div')
  await new Promise<void>((done) => {
    render(h(Last, { done }), place)
  })
  render(null, place)
}

function Last({ done }: { readonly done: () => void }) {
  useEffect(done, [])
  return null
}

function fieldOf(label: string): HTMLInputElement | undefined {
  const all = [...document.body.querySelectorAll<HTMLInputElement>('input, textarea, select')]
  const labels = (one: Element) => one.closest('label') ?? document.querySelector(`label[for="${one.id}"]`)
  const nameOf = (one: Element) => one.getAttribute('aria-label') ?? textOf(labels(one))
  return all.findLast((one) => nameOf(one) === label) ?? all.findLast((one) => nameOf(one).startsWith(label))
}

function labelOf(element: HTMLElement): string {
  return element.getAttribute('aria-label') ?? textOf(element)
}

function textOf(element: Element | null): string {
  return (element?.textContent ?? '').replaceAll(/\s+/g, ' ').trim()
}

function matches(text: string, label: string | RegExp): boolean {
  return typeof label === 'string' ? text === label || text.startsWith(`${label} `) : label.test(text)
}

/**
 * Sends the requests of the page to the node. The returned function ends its requests and timers, which would otherwise
 * use the globals of the next test.
 */
function stubWork(url: string): () => Promise<void> {
  const [send, start] = [fetch, setTimeout]
  const ending = new AbortController()
  const timers = new Set<NodeJS.Timeout>()
  const later = (work: () => void, ms?: number) => {
    const timer = start(() => {
      timers.delete(timer)
      work()
    }, ms)
    // Nodes of other tests in this process also use the timer.
    if (ending.signal.aborted) clearTimeout(timer)
    else timers.add(timer)
    return timer
  }
  vi.stubGlobal('fetch', (path: string, init: RequestInit) => {
    const signals = [ending.signal, ...(init.signal ? [init.signal] : [])]
    return send(new URL(path, url), { ...init, signal: AbortSignal.any(signals) })
  })
  vi.stubGlobal('setTimeout', later)
  // Does nothing. Libraries of other tests in this process use the timer that it returns.
  vi.stubGlobal('setInterval', () => start(() => {}))
  vi.stubGlobal('requestAnimationFrame', later)
  vi.stubGlobal('cancelAnimationFrame', clearTimeout)
  return async () => {
    ending.abort()
    for (const timer of timers) clearTimeout(timer)
    // The page handles the end of its requests.
    await setImmediate()
  }
}
