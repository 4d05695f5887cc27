#!/usr/bin/env node
// The command of a checkout, and of the package that npm makes of a git repository. Runs the program with the Node.js
// that came with the package, because the one of the machine may be too old. Plain JavaScript for Node.js 20 and newer.
import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { constants } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

const nodeMajorMin = 26
const root = join(dirname(fileURLToPath(import.meta.url)), '..')
// A checkout runs from its sources. The package has only the built program, because Node.js refuses to run TypeScript
// below node_modules.
const source = join(root, 'src/main.ts')
const program = existsSync(source) ? source : join(root, 'dist/server/main.js')

if (program === source && !existsSync(join(root, 'node_modules')))
  fail(`The packages are missing. Run: cd ${root} && npm ci --ignore-scripts`)
else if (Number.parseInt(process.versions.node, 10) >= nodeMajorMin) await import(pathToFileURL(program).href)
else if (runtime()) runWith(runtime())
else fail(`This is Node.js ${process.versions.node}. Install Node.js ${nodeMajorMin}: npm has none for this platform.`)

function fail(message) {
  console.error(message)
  process.exitCode = 1
}

/** The Node.js that is an optional dependency; undefined where npm has none for this platform. */
function runtime() {
  const { resolve } = createRequire(import.meta.url)
  for (const name of [`node-${process.platform}-${process.arch}`, `node-bin-${process.platform}-${process.arch}`]) {
    try {
      return join(dirname(resolve(`${name}/package.json`)), 'bin/node')
    } catch {
      // Another platform's name.
    }
  }
  return undefined
}

/** Ends as the program ends, and passes on the signals that ask it to stop. */
function runWith(node) {
  const child = spawn(node, [program, ...process.argv.slice(2)], { stdio: 'inherit' })
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill(signal))
  child.on('error', (error) => {
    console.error(`flags-mesh could not start ${node}: ${error.message}`)
    // The file exists, so its loader is missing. npm installs the package regardless of the C library.
    if (error.code === 'ENOENT' && existsSync(node))
      console.error(`It needs glibc. On a system with musl, such as Alpine, install Node.js ${nodeMajorMin}.`)
    process.exit(1)
  })
  child.on('exit', (code, signal) => process.exit(code ?? 128 + constants.signals[signal]))
}
