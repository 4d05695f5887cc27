import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { adminKey } from '../http/access-keys.ts'
import { createMeshToAsk } from './mesh-to-ask.ts'
import { temporaryFolder } from './temporary-folder.ts'

/** Starts a node, and runs these commands, whose words spaces separate. */
export async function createMesh(...setup: readonly string[]) {
  const mesh = await createMeshToAsk()
  const run = (line: string, ...more: string[]) => mesh.run(...line.split(' '), ...more)
  for (const line of setup) expect(await run(line), line).toMatchObject({ code: 0 })
  const value = async (line: string) => JSON.parse((await run(`eval ${line} -u ann --json`)).out).value
  function apply(flag: object, ...options: string[]) {
    const file = join(temporaryFolder(), 'flag.json')
    writeFileSync(file, JSON.stringify(flag))
    return run('apply --yes -f', file, ...options)
  }
  const call = (method: 'GET' | 'PUT' | 'POST' | 'PATCH', path: string, body?: unknown) =>
    mesh.beds[0]!.as(adminKey, method, path, body)
  return { ...mesh, run, value, apply, call }
}

export const failure = (text: string) => ({ code: 1, err: expect.stringContaining(text) })
