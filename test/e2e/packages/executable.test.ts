import { execFileSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { whenReady } from '../../support/cluster/launch.ts'
import { until } from '../../support/cluster/until.ts'
import { testWith } from '../../support/test-with.ts'
import { emptyProject, launch, run } from './empty-project.ts'

const executable = join(import.meta.dirname, `../../../dist/flags-mesh-linux-${process.arch}`)
const quiet = ['--host', '127.0.0.1', '--port', '0', '--mesh-port', '0', '--multicast', 'off']

/** Returns a root file system that contains only the executable, the libraries that it names, and empty folders. */
function emptyMachine(): string {
  const root = emptyProject()
  for (const folder of ['tmp', 'root', 'data']) mkdirSync(join(root, folder))
  copyFileSync(executable, join(root, 'flags-mesh'))
  const libraries = execFileSync('ldd', [executable], { encoding: 'utf8' }).match(/\/lib\S*\/\S+/g) ?? []
  expect(libraries.map((path) => path.replace(/.*\/(\w+).*/, '$1')).sort()).toEqual(
    ['ld', 'libatomic', 'libc', 'libdl', 'libgcc_s', 'libm', 'libpthread', 'libstdc'].sort(),
  )
  for (const path of libraries) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    copyFileSync(path, join(root, path))
  }
  return root
}

testWith('root', process.getuid?.() === 0)(
  'three nodes form a mesh on a machine with one file and no Node.js',
  async () => {
    const root = emptyMachine()
    const start = (name: string, ...args: string[]) =>
      whenReady(launch(root, 'chroot', root, '/flags-mesh', 'serve', ...quiet, '--data-dir', `/data/${name}`, ...args))
    const began = performance.now()
    const first = await start('a')
    const { self } = (await (await fetch(`${first.url}/mesh`)).json()) as { self: { address: string } }
    const others = await Promise.all(['b', 'c'].map((name) => start(name, '--seeds', self.address)))

    const created = await run(root, 'chroot', root, '/flags-mesh', 'create', 'new-checkout', '--on', '--url', first.url)
    expect(created.code, created.err).toBe(0)
    for (const { url } of others) {
      const response = await until('the flag is at all nodes', async () => {
        const response = await fetch(`${url}/flags/new-checkout/evaluate?user_id=user-1`)
        return response.ok ? response.json() : null
      })
      expect(response).toMatchObject({ enabled: true, variation: 'on' })
    }
    expect(performance.now() - began).toBeLessThan(30_000)
    for (const node of [first, ...others]) expect(await node.end('SIGTERM')).toBe(0)
  },
)

test('the executable unpacks again what was deleted from its cache', async () => {
  const home = emptyProject()
  const version = () => run(home, 'env', `XDG_CACHE_HOME=${home}`, executable, '--version')
  const first = await version()
  expect(first).toMatchObject({ code: 0, err: '' })
  const cache = join(home, 'flags-mesh')
  expect(statSync(cache).mode & 0o777).toBe(0o700)
  const [id = ''] = readdirSync(cache)
  rmSync(join(cache, id, 'lib/shared.cjs'))
  expect(await version()).toEqual(first)
  expect(existsSync(join(cache, id, 'lib/shared.cjs'))).toBe(true)
})

test('the executable does not run code from a folder that others can write', async () => {
  const home = emptyProject()
  mkdirSync(join(home, 'flags-mesh'))
  execFileSync('chmod', ['777', join(home, 'flags-mesh')])
  const { code } = await run(home, 'env', `XDG_CACHE_HOME=${home}`, `TMPDIR=${home}`, executable, '--version')
  expect(code).toBe(0)
  expect(readdirSync(join(home, 'flags-mesh'))).toEqual([])
  expect(readdirSync(home).some((name) => /^flags-mesh-\d+$/.test(name))).toBe(true)
})
