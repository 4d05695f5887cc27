// @module-tag heavy
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { buildServer } from '../../../scripts/runtime.ts'
import { type NodeProcess, spawnMain, whenReady } from '../../support/cluster/launch.ts'
import { untilTrue } from '../../support/cluster/until.ts'

const program = buildServer(join(import.meta.dirname, '../../..'))
const cache = mkdtempSync(join(tmpdir(), 'flags-launcher-'))
afterAll(() => rmSync(cache, { recursive: true, force: true }))

function start(): Promise<NodeProcess> {
  const args = ['--port', '0', '--mesh-port', '0', '--multicast', 'off', '--data-dir', ':memory:']
  return whenReady(spawnMain(args, { program, env: { NODE_COMPILE_CACHE: cache } }))
}

/** Returns the path of the compiled functions of the largest file, or undefined before a node has written them. */
function savedCode(): string | undefined {
  const name = readdirSync(cache, { recursive: true, encoding: 'utf8' }).find((path) =>
    /flags-mesh-node\.cjs$/.test(path),
  )
  return name && join(cache, name)
}

test('a node saves its compiled functions, the next one uses them, and a damaged file is replaced', async () => {
  const first = await start()
  await untilTrue('the first node saves its compiled functions', () => savedCode() !== undefined)
  await first.end('SIGTERM')
  const path = savedCode() as string
  const code = readFileSync(path)

  const second = await start()
  expect(await second.end('SIGTERM')).toBe(0)
  expect(readFileSync(path).equals(code)).toBe(true)

  const damaged = Buffer.from(code).fill(0xff, code.length >> 1, (code.length >> 1) + 1_000)
  writeFileSync(path, damaged)
  const third = await start()
  await untilTrue('the third node replaces the damaged file', () => !readFileSync(path).equals(damaged))
  expect(await third.end('SIGTERM')).toBe(0)
})

test('a node that cannot save its compiled functions leaves no partial file', async () => {
  const path = savedCode() as string
  rmSync(path)
  // A file cannot replace a folder.
  mkdirSync(path)
  expect(await (await start()).end('SIGTERM')).toBe(0)
  expect(readdirSync(dirname(path)).filter((name) => /\.\d+$/.test(name))).toEqual([])
})

test('the bundled files contain no import(), of which Node.js would warn in the log of the node', () => {
  const folder = dirname(program)
  const files = readdirSync(folder).filter((name) => name.endsWith('.cjs'))
  expect(files).toContain('node.cjs')
  expect(files.filter((name) => /\bimport\(/.test(readFileSync(join(folder, name), 'utf8')))).toEqual([])
})
