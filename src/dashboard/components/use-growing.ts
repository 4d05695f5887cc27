import { useEffect, useRef, useState } from 'preact/hooks'

const step = 100

/**
 * Renders a long list of variable-height rows incrementally. Returns the number of rows to render, and a ref for a
 * sentinel element after them. More rows appear when the sentinel scrolls into view.
 */
export function useGrowing(count: number) {
  const [shown, setShown] = useState(step)
  const end = useRef<HTMLDivElement>(null)
  useEffect(() => {
    const element = end.current
    if (!element || shown >= count) return
    const observer = new IntersectionObserver(([entry]) => entry?.isIntersecting && setShown(shown + step), {
      root: element.closest('main'),
      rootMargin: '800px',
    })
    observer.observe(element)
    return () => observer.disconnect()
  }, [shown, count])
  return { shown, end }
}
