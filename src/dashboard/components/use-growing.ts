import { useEffect, useRef, useState } from 'preact/hooks'

const step = 100

/**
 * Renders long lists in steps, for rows of different heights. Returns the number of rows to render, and a reference for
 * an element after them. More rows follow when that element comes into view.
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
