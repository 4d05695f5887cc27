import { spawnSync } from 'node:child_process'
import { chmodSync, copyFileSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'

const script = join(import.meta.dirname, '../../../scripts/ensure-installed.mjs')
const runtime = { version: '26.10.0', optional: true, os: process.platform, cpu: process.arch }
const lock = {
  packages: {
    '': { version: '1.0.0' },
    'node_modules/a': { version: '1.2.3' },
    'node_modules/only-elsewhere': { version: '1.0.0', optional: true },
    'node_modules/node-linux-here': runtime,
  },
}
const installed = { 'node_modules/a': { version: '1.2.3' }, 'node_modules/node-linux-here': runtime }

interface Run {
  readonly npmExitCode?: number
  /** A shell script that acts as the Node.js binary installed by npm. Without it, npm installs none. */
  readonly brings?: string
  /** The version of the system's Node.js. */
  readonly ownNode?: string
  readonly uid?: number
  /** A shell script that acts as apt-get. */
  readonly aptGet?: string
}

/** Creates a checkout with a fake `npm` that records its call and installs the given runtime. */
function makeCheckout() {
  const root = mkdtempSync(join(tmpdir(), 'flags-install-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  mkdirSync(join(root, 'scripts'))
  copyFileSync(script, join(root, 'scripts/ensure-installed.mjs'))
  writeFileSync(join(root, 'package-lock.json'), JSON.stringify(lock))
  const mark = join(root, 'npm-was-called')
  const runtimePath = join(root, 'node_modules/node-linux-here/bin/node')
  mkdirSync(dirname(runtimePath), { recursive: true })
  return {
    root,
    /** The place where the scripts look for Node.js. */
    linkPath: join(root, 'node_modules/.bin/node'),
    record(packages: Record<string, { version: string }>) {
      writeFileSync(join(root, 'node_modules/.package-lock.json'), JSON.stringify({ packages }))
    },
    /** Runs the script. Returns whether it called npm, and its exit code. */
    run({ npmExitCode = 0, brings = 'echo v26.10.0', ownNode = '26.1.0', uid = 0, aptGet = 'exit 1' }: Run = {}) {
      rmSync(mark, { force: true })
      writeProgram(join(root, 'brought'), brings)
      writeProgram(
        join(root, 'bin/npm'),
        `touch ${mark}\ncp ${join(root, 'brought')} ${runtimePath}\nexit ${npmExitCode}`,
      )
      writeProgram(join(root, 'bin/apt-get'), aptGet)
      const pretend = `data:text/javascript,Object.defineProperty(process.versions,'node',{value:'${ownNode}'});process.getuid=()=>${uid}`
      const { status, stderr } = spawnSync(
        process.execPath,
        ['--import', pretend, join(root, 'scripts/ensure-installed.mjs')],
        { env: { PATH: `${join(root, 'bin')}:${process.env.PATH}` }, encoding: 'utf8' },
      )
      return { installed: existsSync(mark), code: status, err: stderr }
    },
  }
}

function writeProgram(path: string, lines: string): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, `#!/bin/sh\n${lines}\n`)
  chmodSync(path, 0o755)
}

test('a fresh clone gets npm ci', () => {
  expect(makeCheckout().run()).toMatchObject({ installed: true, code: 0 })
})

test('what is installed as the lock file says is left alone, optional packages of other platforms aside', () => {
  const checkout = makeCheckout()
  checkout.run()
  checkout.record(installed)
  expect(checkout.run()).toEqual({ installed: false, code: 0, err: '' })
})

test.each<[string, Record<string, { version: string }>]>([
  ['a package of another version', { ...installed, 'node_modules/a': { version: '1.2.2' } }],
  ['a package that is missing', { 'node_modules/node-linux-here': runtime }],
  ['no runtime for this platform', { 'node_modules/a': { version: '1.2.3' } }],
  ['the runtime of last month', { ...installed, 'node_modules/node-linux-here': { version: '26.9.0' } }],
])('with %s it installs', (_what, packages) => {
  const checkout = makeCheckout()
  checkout.record(packages)
  expect(checkout.run().installed).toBe(true)
})

test('the runtime is linked where npm left it unlinked', () => {
  const checkout = makeCheckout()
  checkout.run({ brings: 'echo v26.10.0' })
  expect(spawnSync(checkout.linkPath, { encoding: 'utf8' }).stdout).toBe('v26.10.0\n')
  rmSync(checkout.linkPath)
  checkout.record(installed)
  expect(checkout.run()).toEqual({ installed: false, code: 0, err: '' })
  expect(existsSync(checkout.linkPath)).toBe(true)
})

test('an install that fails ends with exit code 1 and what to do', () => {
  const { code, err } = makeCheckout().run({ npmExitCode: 7 })
  expect(code).toBe(1)
  expect(err).toContain('npm ci failed')
})

test('a runtime of npm that does not run here is put aside, so that a Node 26 on the PATH serves', () => {
  const checkout = makeCheckout()
  expect(checkout.run({ brings: 'exit 1' })).toMatchObject({ code: 0 })
  expect(existsSync(checkout.linkPath)).toBe(false)
})

test('without a runtime for the platform and with an old Node it says in one sentence what to do', () => {
  const { code, err } = makeCheckout().run({ brings: 'exit 1', ownNode: '20.20.2' })
  expect(code).toBe(1)
  expect(err).toContain('install it from https://nodejs.org so that `node` on the PATH is it, then try again.')
})

/** Prints the error of the dynamic loader until apt-get has installed the library. */
const wantsLibatomic = (library: string) =>
  `[ -e ${library} ] && echo v26.10.0 && exit; echo 'node: error while loading shared libraries: libatomic.so.1' >&2; exit 127`

test('where the runtime lacks libatomic, root gets it by apt-get', () => {
  const checkout = makeCheckout()
  const library = join(checkout.root, 'libatomic')
  const aptGet = `[ "$1" != install ] || [ "$4" != libatomic1 ] || touch ${library}`
  const { code } = checkout.run({ brings: wantsLibatomic(library), ownNode: '20.20.2', aptGet })
  expect(code).toBe(0)
  expect(existsSync(library)).toBe(true)
  expect(existsSync(checkout.linkPath)).toBe(true)
})

test.each<[string, Run]>([
  ['who is not root', { uid: 1000, aptGet: 'touch "$(dirname "$0")/../libatomic"' }],
  ['root where apt-get cannot', {}],
])('where the runtime lacks libatomic, %s reads what to install, and may then try again', (_who, run) => {
  const checkout = makeCheckout()
  const library = join(checkout.root, 'libatomic')
  const { code, err } = checkout.run({ ...run, brings: wantsLibatomic(library), ownNode: '20.20.2' })
  expect(code).toBe(1)
  expect(err).toContain('install it (apt-get install libatomic1, dnf install libatomic), then try again.')
  expect(existsSync(library)).toBe(false)
  writeFileSync(library, '')
  checkout.record(installed)
  expect(checkout.run({ ...run, brings: 'exit 9', ownNode: '20.20.2' })).toEqual({ installed: false, code: 0, err: '' })
})
