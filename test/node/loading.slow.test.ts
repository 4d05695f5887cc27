import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const source = (file: string) => JSON.stringify(join(import.meta.dirname, '../../src', file))

function modulesAfter(file: string): string {
  const program = `await import(${source(file)}); console.log(process.moduleLoadList.join('\\n'))`
  return execFileSync(process.execPath, ['--input-type=module', '--eval', program], { encoding: 'utf8' })
}

test('a node loads no second HTTP client: import node:http from base/node-http.ts, as an import by name loads one', () => {
  const loaded = modulesAfter('node/node.ts')
  expect(loaded).toContain('NativeModule http')
  expect(loaded).not.toContain('undici')
})

test('the storage thread starts without node:crypto, which only the first start of a node needs', () => {
  const loaded = modulesAfter('storage/storage-worker.ts')
  expect(loaded).toContain('NativeModule sqlite')
  expect(loaded).not.toContain('NativeModule crypto')
})
