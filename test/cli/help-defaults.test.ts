// @module-tag heavy

import { expect, test } from 'vitest'
import { signIn, signInMeshKeyring } from '../http/signed-in.ts'
import { createMeshToAsk } from './mesh-to-ask.ts'

const reading = ['list', 'segments list', 'audit', 'export', 'user ann', 'proposals list', 'protect', 'freeze']

test.each(reading)('the help of `%s` says whether it covers all namespaces', async (command) => {
  const { run } = await createMeshToAsk(0, { signIn, meshKeyring: signInMeshKeyring })
  const setup = ['create pay', 'segment staff --add ann', 'freeze qa --until +1h', 'protect production']
  await run('init', 'qa', 'production', '--yes')
  for (const line of setup) expect(await run(...line.split(' '), '-n', 'shop')).toMatchObject({ code: 0, err: '' })
  expect((await run('on', 'pay', '-e', 'production', '-n', 'shop')).err).toContain('Proposed it')
  const words = command.split(' ')
  const [result, help] = [await run(...words, '--json'), await run(...words, '--help')]
  expect(result.code).toBe(0)
  expect(help.out).toContain(`namespace (default: ${result.out.includes('"shop"') ? 'all' : 'default'}`)
})
