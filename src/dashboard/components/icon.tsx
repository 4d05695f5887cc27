/** Drawn on a 16 x 16 grid in the color of the text. */
const drawings = {
  flag: 'M3.5 14V2.5h8.2l-1.7 3 1.7 3H3.5',
  rollouts: 'M2 13h3.5V9.5H9V6h3.5V2.5H14',
  now: 'M8 2a6 6 0 1 0 0 12A6 6 0 1 0 8 2M8 4.5V8l2.5 1.5',
  mesh: 'M8 3a5 5 0 1 0 0 10A5 5 0 1 0 8 3M8 1.5v3M11.2 9.8l2.6 1.4M4.8 9.8l-2.6 1.4',
  environments:
    'M3 3h10a1 1 0 0 1 1 1v1.5a1 1 0 0 1-1 1H3a1 1 0 0 1-1-1V4a1 1 0 0 1 1-1zM3 9.5h10a1 1 0 0 1 1 1V12a1 1 0 0 1-1 1H3a1 1 0 0 1-1-1v-1.5a1 1 0 0 1 1-1z',
  segments: 'M6 4a4 4 0 1 0 0 8 4 4 0 1 0 0-8M10 4a4 4 0 1 0 0 8 4 4 0 1 0 0-8',
  stale: 'M4 2h8M4 14h8M5 2c0 4 6 4 6 8v4M11 2c0 4-6 4-6 8v4',
  conflicts: 'M4 2v4l4 3v5M12 2v4L8 9',
  proposals: 'M2.5 3h11v8H7l-3 2.5V11H2.5zM5.5 7l1.8 1.8L10.8 5.2',
  audit: 'M3.5 2h9v12h-9zM6 5.5h4M6 8h4M6 10.5h2',
  key: 'M5 5.5a2.5 2.5 0 1 0 0 5 2.5 2.5 0 1 0 0-5M7.5 8H14v2.5M11.5 8v2',
  people:
    'M6 3a2.3 2.3 0 1 0 0 4.6A2.3 2.3 0 1 0 6 3M2 13c0-5 8-5 8 0M10.5 3.2a2.2 2.2 0 0 1 0 4.2M12 9.5c1.3.6 2 1.8 2 3.5',
  user: 'M8 2.2a2.9 2.9 0 1 0 0 5.8A2.9 2.9 0 1 0 8 2.2M2.8 14c0-5.6 10.4-5.6 10.4 0',
  webhooks: 'M6 10a3 3 0 1 1-3-3M5 8.5 8 3M10.5 8A3 3 0 1 1 9 12.5H4M8 3a2.5 2.5 0 1 1 2 4L12 10',
  import: 'M8 2v8M5 7l3 3 3-3M2.5 13.5h11',
  search: 'M7 2.5a4.5 4.5 0 1 0 0 9 4.5 4.5 0 1 0 0-9M10.5 10.5l3 3',
  moon: 'M13 9.5A5.5 5.5 0 0 1 6.5 3 5.5 5.5 0 1 0 13 9.5z',
  lock: 'M4.7 7h6.6a1.2 1.2 0 0 1 1.2 1.2v4.1a1.2 1.2 0 0 1-1.2 1.2H4.7a1.2 1.2 0 0 1-1.2-1.2V8.2A1.2 1.2 0 0 1 4.7 7zM5.5 7V5a2.5 2.5 0 0 1 5 0v2',
  plus: 'M8 3v10M3 8h10',
  undo: 'M5.5 3 2.5 6l3 3M2.5 6H10a3.5 3.5 0 0 1 0 7H6',
  cut: 'M2 8h4M10 8h4M7 5l-1 6M10 5 9 11',
  warn: 'M8 2 1.8 13.2h12.4zM8 6.5v3M8 11.5v.1',
  up: 'M8 13V3M4 7l4-4 4 4',
  down: 'M8 3v10M4 9l4 4 4-4',
  menu: 'M2.5 4h11M2.5 8h11M2.5 12h11',
  more: 'M3 8h.1M8 8h.1M13 8h.1',
  filter: 'M2 4h12M4.5 8h7M7 12h2',
  remove: 'm4 4 8 8M12 4l-8 8',
} as const

export type IconName = keyof typeof drawings

export function Icon({ name, size = 16 }: { readonly name: IconName; readonly size?: number }) {
  return (
    <svg class="icon" width={size} height={size} viewBox="0 0 16 16" aria-hidden="true">
      <path d={drawings[name]} />
    </svg>
  )
}
