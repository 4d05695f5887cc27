import { run } from './run.ts'

/** Packs the package in a folder without its scripts. Returns the name of the tarball in `destination`. */
export function npmPack(folder: string, destination: string): string {
  const output = run('npm', ['pack', '--json', '--ignore-scripts', '--pack-destination', destination], folder)
  // npm 12 prints an object by package name, and earlier versions print an array.
  const [{ filename }] = Object.values(JSON.parse(output)) as [{ readonly filename: string }]
  return filename
}
