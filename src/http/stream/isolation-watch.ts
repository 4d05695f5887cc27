/** Milliseconds between checks. */
const checkMs = 500

/** Calls `onIsolated` each time the node loses its last peer. Returns a function that stops the checks. */
export function watchIsolation(isolated: () => boolean, onIsolated: () => void): () => void {
  let wasIsolated = false
  const timer = setInterval(() => {
    const isNew = !wasIsolated
    wasIsolated = isolated()
    if (wasIsolated && isNew) onIsolated()
  }, checkMs).unref()
  return () => clearInterval(timer)
}
