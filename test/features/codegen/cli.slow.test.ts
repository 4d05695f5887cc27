import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { type DeclaredFlag, declareFlags } from '../../../src/features/codegen/cli/declare-flags.ts'
import { createMeshToAsk } from '../../cli/mesh-to-ask.ts'
import { temporaryFolder } from '../../cli/temporary-folder.ts'

const root = join(import.meta.dirname, '../../..')
const flags: readonly DeclaredFlag[] = [
  { key: 'team/limit', variations: { low: 10, 'very high': 99 } },
  { key: 'banner', variations: { a: { title: 'x', tags: ['n', 1] }, b: { title: 'y', tags: [] }, none: null } },
  { key: 'checkout', variations: { on: true, off: false } },
]

test('flags are declared with the kinds of their values and the names of their variations, in one order', () => {
  const declared = declareFlags(flags)
  expect(declared.split('\n').filter((line) => line.startsWith('  '))).toEqual([
    '  "banner": { value: null | { "tags": Array<never>; "title": string } | { "tags": Array<number | string>; "title": string }; variation: "a" | "b" | "none" }',
    '  "checkout": { value: boolean; variation: "off" | "on" }',
    '  "team/limit": { value: number; variation: "low" | "very high" }',
  ])
  expect(declareFlags([...flags].reverse())).toBe(declared)
})

test('a JSON Schema defines the type of the values', () => {
  const schema = {
    type: 'object',
    properties: {
      max: { type: 'integer' },
      unit: { enum: ['s', 'ms'] },
      tags: { type: 'array', items: { type: ['string', 'null'] } },
      more: { type: 'object', additionalProperties: { type: 'number' } },
    },
    required: ['max'],
  }
  expect(declareFlags([{ key: 'limits', variations: { a: { max: 1 } }, schema }])).toContain(
    '{ value: { "max": number; "more"?: Record<string, number>; "tags"?: Array<null | string>; "unit"?: "ms" | "s" }; variation: "a" }',
  )
})

test('types are written, and --check fails if they are outdated', async () => {
  const { run } = await createMeshToAsk()
  const file = join(temporaryFolder(), 'flags.d.ts')
  await run('create', 'checkout')
  expect(await run('types', file, '--check')).toMatchObject({ code: 1, err: expect.stringContaining('out of date') })
  expect(await run('types', file)).toMatchObject({ code: 0, err: expect.stringContaining('1 flags') })
  expect(await run('types', file, '--check')).toMatchObject({ code: 0 })
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll('\n', '\r\n'))
  expect(await run('types', file, '--check')).toMatchObject({ code: 0 })
  await run('off', 'checkout')
  expect(await run('types', file, '--check')).toMatchObject({ code: 0 })
  await run('create', 'banner', '--type', 'string', '--variation', 'a=x')
  expect(await run('types', file, '--check')).toMatchObject({ code: 1 })
  expect(readFileSync(file, 'utf8')).not.toContain('banner')
})

test('types can be written to standard output', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'checkout')
  expect((await run('types', '-')).out).toContain('"checkout": { value: boolean')
})

test('types can be written for a part of the flags, without those that they require', async () => {
  const { run, env } = await createMeshToAsk()
  const file = join(temporaryFolder(), 'flags.d.ts')
  const keysIn = () => [...readFileSync(file, 'utf8').matchAll(/^ {2}"([^"]+)"/gm)].map(([, key]) => key)
  await run('create', 'shop.base')
  await run('create', 'pay.fast', '--tag', 'web')
  await run('set', 'pay.fast', 'prerequisites=[{"flag":"shop.base","variations":["on"]}]')
  await run('types', file, '--prefix', 'pay.')
  expect(keysIn()).toEqual(['pay.fast'])
  const [, key = ''] = /(fm_\S+|flags_\S+)/.exec((await run('keys', 'create', 'ci', '--role', 'evaluate')).out) ?? []
  if (key) env.FLAGS_API_KEY = key
  await run('types', file, '--tag', 'web')
  expect(keysIn()).toEqual(['pay.fast'])
})

test('a program that names a flag which is not there does not compile', () => {
  // Inside the checkout, so that the compiler finds the types that the client imports.
  const folder = join(root, 'node_modules/.cache', `flag-types-${process.pid}`)
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'flags.d.ts'), declareFlags(flags))
  writeFileSync(
    join(folder, 'program.ts'),
    `import { FlagsClient } from '${root}/src/sdk/index.ts'
import type { Flags } from './flags.d.ts'
const client = await FlagsClient.connect<Flags>({ urls: [] })
export const limit: number = client.getValue('team/limit', {}, 5)
export const isLow: boolean = client.getVariation('team/limit') === 'low'
export const missing = client.isEnabled('chekout')
export const text: string = client.getValue('team/limit', {}, 5)
export const isMiddle = client.getVariation('team/limit') === 'middle'
`,
  )
  writeFileSync(
    join(folder, 'tsconfig.json'),
    JSON.stringify({
      extends: join(root, 'tsconfig.json'),
      compilerOptions: { tsBuildInfoFile: 'types.tsbuildinfo' },
      include: ['*.ts'],
      exclude: [],
    }),
  )
  const { stdout } = runCompiler(folder)
  const issues = stdout
    .split('\n')
    .flatMap((line) => /program\.ts\((\d+),.*?: error (.*)/.exec(line)?.slice(1, 3).join(' ') ?? [])
  expect(issues).toEqual([
    expect.stringMatching(/^6 .*"chekout"/),
    expect.stringMatching(/^7 .*number/),
    expect.stringMatching(/^8 .*"middle"/),
  ])
})

function runCompiler(folder: string): { readonly stdout: string } {
  try {
    return {
      stdout: execFileSync(join(root, 'node_modules/.bin/tsc'), ['--noEmit', '-p', folder], { encoding: 'utf8' }),
    }
  } catch (error) {
    return error as { readonly stdout: string }
  }
}
