import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readClientPackage } from '../../src/http/routes/client-package.ts'

/** Creates a checkout whose build runs these statements. */
function checkout(build?: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'flags-client-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  mkdirSync(join(folder, 'dist/client'), { recursive: true })
  mkdirSync(join(folder, 'scripts'))
  if (build !== undefined) writeFileSync(join(folder, 'scripts/build.mjs'), build)
  return folder
}

test('a node of a fresh checkout packs the client when npm asks for it', async () => {
  const file = (folder: string) => JSON.stringify(join(folder, 'dist/client/client.tgz'))
  const folder = checkout()
  const build = `import { writeFileSync } from 'node:fs'; writeFileSync(${file(folder)}, process.argv[2])`
  writeFileSync(join(folder, 'scripts/build.mjs'), build)
  expect((await readClientPackage(folder)).toString()).toBe('client')
})

test('a client that cannot be packed is reported with the reason', async () => {
  const folder = checkout('console.error("There is no compiler."); process.exit(1)')
  await expect(readClientPackage(folder)).rejects.toThrow(
    /There is no compiler\.[\s\S]*node scripts\/build\.mjs client/,
  )
})

test('an installation without the client names no path and no checkout', async () => {
  await expect(readClientPackage(checkout())).rejects.toThrow(/^The client is missing from this installation\./)
})
