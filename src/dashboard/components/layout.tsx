import type { ComponentChildren } from 'preact'

interface PartProps {
  readonly heading: ComponentChildren
  /** Notes and actions next to the heading. */
  readonly head?: ComponentChildren
  readonly children?: ComponentChildren
}

export function Screen({ heading, head, children }: PartProps) {
  return (
    <section class="screen" aria-labelledby="heading">
      <div class="head">
        <h1 id="heading">{heading}</h1>
        {head}
      </div>
      {children}
    </section>
  )
}

export function Card({ heading, head, children }: PartProps) {
  return (
    <div class="card">
      <header>
        <h2>{heading}</h2>
        {head}
      </header>
      {children}
    </div>
  )
}
