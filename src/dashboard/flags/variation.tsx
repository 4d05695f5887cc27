import type { FlagDefinition, Weight } from '../api/types.ts'
import { percent } from '../components/format.ts'
import { pickVariationStyle } from './variation-style.ts'

type Flag = Pick<FlagDefinition, 'variations' | 'offVariation'>

/** Defines the shapes and patterns of the variations once per page, for reuse by reference. */
export function VariationShapes() {
  const shapes = [
    <circle cx="5" cy="5" r="4.2" fill="currentColor" />,
    <circle cx="5" cy="5" r="3.5" fill="none" stroke="currentColor" stroke-width="1.6" />,
    <rect x="1" y="1" width="8" height="8" rx=".8" fill="currentColor" />,
    <path d="M5 .8 9.6 9H.4z" fill="currentColor" />,
    <path d="M5 0 10 5 5 10 0 5z" fill="currentColor" />,
    <path d="M3.5.5h3v3h3v3h-3v3h-3v-3h-3v-3h3z" fill="currentColor" />,
    <path d="M.4 1h9.2L5 9.4z" fill="currentColor" />,
    <rect x="0" y="3.2" width="10" height="3.6" rx=".8" fill="currentColor" />,
  ]
  const dots = 'M.6 1.5h1.8M3.6 4.5h1.8'
  const strokes = [
    '',
    '',
    'M-1 7 7-1M-1 1 1-1M5 7 7 5',
    dots,
    'M-1-1 7 7M5-1 7 1M-1 5 1 7',
    'M0 1.5h6M0 4.5h6',
    'M1.5 0v6M4.5 0v6',
    'M-1 7 7-1M-1-1 7 7',
  ]
  return (
    <svg class="sr" width="0" height="0" aria-hidden="true">
      <defs>
        {shapes.map((shape, index) => (
          <symbol id={`s${index + 1}`} viewBox="0 0 10 10">
            {shape}
          </symbol>
        ))}
        {strokes.map((stroke, index) => (
          <pattern id={`p${index + 1}`} width="6" height="6" patternUnits="userSpaceOnUse">
            <rect width="6" height="6" fill={`var(--v${index + 1})`} opacity={index === 1 ? 0.35 : 1} />
            <path d={stroke} stroke="var(--surface)" stroke-width="1.1" opacity=".75" />
          </pattern>
        ))}
        <pattern id="moved" width="6" height="6" patternUnits="userSpaceOnUse">
          <rect width="6" height="6" fill="var(--accent-soft)" />
          <path d="M-1 7 7-1M-1 1 1-1M5 7 7 5" stroke="var(--v1)" stroke-width="1.6" />
        </pattern>
      </defs>
    </svg>
  )
}

/** Shows a variation with its shape, color and name. */
export function Variation({ flag, name }: { readonly flag: Flag; readonly name: string }) {
  const look = pickVariationStyle(flag, name)
  return (
    <span class="var">
      {look > 0 && (
        <svg class={`v${look}`} width="9" height="9" aria-hidden="true">
          <use href={`#s${look}`} />
        </svg>
      )}
      <bdi>{name}</bdi>
    </span>
  )
}

const barWidth = 46

/** Shows the weights of three or more variations as a bar with their patterns. */
export function WeightBar({ flag, weights }: { readonly flag: Flag; readonly weights: readonly Weight[] }) {
  let at = 0
  const parts = weights.map(({ variation, weight }) => {
    const x = at
    const width = (weight / 10_000) * barWidth
    at += width
    const look = pickVariationStyle(flag, variation)
    return (
      <rect x={x} width={Math.max(0, width - 1)} height="10" fill={look > 0 ? `url(#p${look})` : 'var(--text-3)'} />
    )
  })
  const label = weights.map(({ variation, weight }) => `${variation} ${percent(weight)}`).join(', ')
  return (
    <svg class="pct" width={barWidth} height="10" role="img" aria-label={label}>
      <title>{label}</title>
      {parts}
    </svg>
  )
}
