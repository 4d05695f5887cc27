import type { Step } from './distribution.ts'
import type { Figures } from './run-flood.ts'

const width = 720
const height = 160

interface Line {
  readonly name: string
  readonly color: string
  readonly values: readonly number[]
}

/** Generates a page without scripts: the table, and a chart per second. */
export function renderHtmlReport(figures: Figures, title: string): string {
  const { timeline, latencyMs, maxMs, distribution, nodes } = figures
  const rate = { name: 'requests/s', color: '#2563eb', values: timeline.map(({ answered }) => answered) }
  const failures = { name: 'failed/s', color: '#dc2626', values: timeline.map(({ failed }) => failed) }
  const p50 = { name: 'p50 ms', color: '#16a34a', values: timeline.map(({ p50Ms }) => p50Ms) }
  const p99 = { name: 'p99 ms', color: '#d97706', values: timeline.map(({ p99Ms }) => p99Ms) }
  const latencies = Object.entries({ ...latencyMs, max: maxMs }).map(([name, ms]) => [name, `${ms.toFixed(2)} ms`])
  return `<!doctype html>
<html lang="en"><meta charset="utf-8"><title>${escaped(title)}</title>
<style>
body { font: 15px/1.5 system-ui, sans-serif; max-width: 760px; margin: 2rem auto; padding: 0 1rem; color-scheme: light dark }
table { border-collapse: collapse; margin: 1rem 0 } td { padding: .2rem 1.5rem .2rem 0; font-variant-numeric: tabular-nums }
svg { width: 100%; height: auto } text { font: 12px system-ui, sans-serif; fill: currentColor }
</style>
<h1>${escaped(title)}</h1>
<p>${figures.requestsPerSecond.toLocaleString('en')} requests per second for ${figures.seconds} s, ${figures.failed} failed.</p>
${table(latencies)}
${bars(distribution)}
${chart([rate, failures])}
${chart([p50, p99])}
${table(nodes.map(({ url, answered, failed }) => [url, answered.toLocaleString('en'), `${failed} failed`]))}
</html>
`
}

function table(rows: readonly (readonly string[])[]): string {
  const cells = (row: readonly string[]) => row.map((cell) => `<td>${escaped(cell)}</td>`).join('')
  return `<table>${rows.map((row) => `<tr>${cells(row)}</tr>`).join('')}</table>`
}

/** Draws the distribution of latencies. */
function bars(steps: readonly Step[]): string {
  const most = Math.max(...steps.map(({ requests }) => requests))
  const step = width / steps.length
  const drawn = steps.map(({ upToMs, requests }, i) => {
    const tall = (requests / most) * height
    const x = (i * step).toFixed(1)
    const middle = ((i + 0.5) * step).toFixed(1)
    return `<rect x="${x}" y="${(height - tall).toFixed(1)}" width="${(step - 2).toFixed(1)}" height="${tall.toFixed(1)}" fill="#2563eb"/>
<text x="${middle}" y="${height + 16}" text-anchor="middle">${upToMs}</text>`
  })
  return `<svg viewBox="0 -24 ${width} ${height + 48}"><text y="-8">requests by latency in ms</text>${drawn.join('')}</svg>`
}

/** Draws one value per second, from 0 to the maximum. */
function chart(lines: readonly Line[]): string {
  const top = Math.max(1e-9, ...lines.flatMap(({ values }) => values))
  const drawn = lines.map(({ values, color }) => {
    const step = width / Math.max(1, values.length - 1)
    const points = values.map((value, i) => `${(i * step).toFixed(1)},${(height - (value / top) * height).toFixed(1)}`)
    return `<polyline fill="none" stroke="${color}" stroke-width="2" points="${points.join(' ')}"/>`
  })
  const names = lines.map(
    ({ name, color }, i) => `<text x="${i * 120}" y="-8" style="fill:${color}">${escaped(name)}</text>`,
  )
  const scale = `<text x="${width}" y="-8" text-anchor="end">up to ${top.toLocaleString('en', { maximumFractionDigits: 2 })}</text>`
  return `<svg viewBox="0 -24 ${width} ${height + 28}">${names.join('')}${scale}${drawn.join('')}</svg>`
}

function escaped(text: string): string {
  return text.replace(/[&<>"]/g, (character) => `&#${character.codePointAt(0)};`)
}
