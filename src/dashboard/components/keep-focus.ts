/**
 * Focuses a control nearby if a click removed the focused one, such as the button of a removed condition. The keyboard
 * would otherwise continue at the top of the page.
 */
export function keepFocus(event: MouseEvent): void {
  // The page can have removed the elements from their parents already.
  const around = event.composedPath().filter((target) => target instanceof Element)
  setTimeout(() => {
    if (document.activeElement !== document.body || around[0]?.isConnected) return
    for (const remaining of around.filter((element) => element.isConnected)) {
      const control = remaining.querySelector<HTMLElement>('button, input, select, textarea, a')
      if (control) return control.focus()
    }
  })
}
