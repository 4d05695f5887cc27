/** The document of a web page. Other platforms have none. */
interface Tab {
  readonly hidden: boolean
  addEventListener(event: string, act: () => void): void
  removeEventListener(event: string, act: () => void): void
}

function tab(): Tab | undefined {
  return (globalThis as { readonly document?: Tab }).document
}

/**
 * True in a background tab, which must not keep an event stream open. Over HTTP/1.1, all tabs share six connections per
 * server, and further requests silently hang.
 */
export function isHidden(): boolean {
  return tab()?.hidden === true
}

/** Calls a function when the user shows or hides the tab. Returns a function that removes it. */
export function onVisibility(act: () => void): () => void {
  const shown = tab()
  shown?.addEventListener('visibilitychange', act)
  return () => shown?.removeEventListener('visibilitychange', act)
}
