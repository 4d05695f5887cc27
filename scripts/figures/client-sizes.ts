import clientSize from '../../bench/results/client-size.json' with { type: 'json' }
import { tableOf } from './markdown.ts'

/** Returns the download sizes of clients for web pages, the smallest first. */
export function clientSizesTable(): string {
  const sizes = clientSize.sizes.toSorted((a, b) => a.kb - b.kb)
  return tableOf([
    ['Client', 'Evaluates', 'Download'],
    ...sizes.map(({ name, version = '', local, kb }) => [
      `\`${name}\` ${version}`.trim(),
      local ? 'in the browser' : 'on a server',
      `${kb} KB`,
    ]),
  ])
}
