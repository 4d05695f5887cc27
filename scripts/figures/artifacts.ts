import artifacts from '../../bench/results/artifacts.json' with { type: 'json' }
import { ms, tableOf } from './markdown.ts'

const { sizes } = artifacts

/** Lists what users download, with the start of the npm package and of the executable. */
export function artifactsTable(): string {
  const row = (label: string, name: keyof typeof sizes, start?: typeof artifacts.package) => [
    label,
    `${sizes[name].downloadMb} MB`,
    `${sizes[name].installedMb} MB`,
    start ? ms(start.readyMs) : '',
    start ? ms(start.cpuMs) : '',
    start ? `${Math.round(start.rssMb)} MB` : '',
  ]
  return tableOf([
    ['Artifact', 'Download', 'Installed', 'Ready after', 'CPU time', 'Memory (RSS)'],
    row('Executable, contains Node.js', 'executable', artifacts.executable),
    row('npm package, without Node.js', 'package', artifacts.package),
    row('Debian package, contains Node.js', 'debian'),
    row('TypeScript client', 'client'),
  ])
}
