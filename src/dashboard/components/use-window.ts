import { signal } from '@preact/signals'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'

/** The width of the window in CSS pixels. */
export const widthPx = signal(globalThis.innerWidth ?? 1_440)
globalThis.addEventListener?.('resize', () => {
  widthPx.value = innerWidth
})

/** True on phones and in narrow windows. The breakpoint matches `narrow.css`. */
export function isNarrow(): boolean {
  return widthPx.value <= 720
}

/** Additional rows above and below the visible ones, for smooth scrolling. */
const spare = 12
/** Height of a row in pixels until the styles are loaded. */
const usualRowPx = 52

export interface Window {
  /** Set it on the element that contains the rows. */
  readonly ref: { current: HTMLElement | null }
  readonly from: number
  readonly to: number
  /** Height of a row in pixels. Equals `--row` in `table.css`. */
  readonly rowPx: number
}

/** Returns the range of rows to render for the current scroll position. All rows must have the same height. */
export function useWindow(count: number): Window {
  const ref = useRef<HTMLElement>(null)
  const [range, setRange] = useState({ from: 0, to: 40, rowPx: usualRowPx })
  useLayoutEffect(() => {
    const rows = ref.current
    const scroller = rows?.closest('main')
    if (!rows || !scroller) return
    function look(): void {
      const rowPx = Number.parseFloat(getComputedStyle(rows as Element).getPropertyValue('--row')) || usualRowPx
      const above = (scroller as Element).getBoundingClientRect().top - (rows as Element).getBoundingClientRect().top
      const first = Math.max(0, Math.min(count, Math.floor(above / rowPx)))
      const end = first + Math.ceil((scroller as Element).clientHeight / rowPx)
      // Renders again only before the additional rows end.
      const isCovered = (held: typeof range) =>
        held.rowPx === rowPx &&
        held.from <= Math.max(0, first - spare / 2) &&
        held.to >= Math.min(count, end + spare / 2)
      setRange((held) => (isCovered(held) ? held : { from: Math.max(0, first - spare), to: end + spare, rowPx }))
    }
    look()
    const observer = new ResizeObserver(look)
    observer.observe(scroller)
    scroller.addEventListener('scroll', look, { passive: true })
    return () => {
      observer.disconnect()
      scroller.removeEventListener('scroll', look)
    }
  }, [count])
  return { ref, from: range.from, to: Math.min(count, range.to), rowPx: range.rowPx }
}
