// @module-tag heavy

import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Hints, type SeedState } from '../../src/mesh/diagnosis/hints.ts'

const root = join(import.meta.dirname, '../..')
const manual = readFileSync(join(root, 'docs/reference/troubleshooting.md'), 'utf8')

/** Returns the messages in the first column of a table, without placeholders. */
function explainedIn(heading: string): readonly string[] {
  const section = manual.split('\n## ').find((text) => text.startsWith(heading)) ?? ''
  const cells = [...section.matchAll(/^\| (`[^|]+) \|/gm)].map(([, cell = '']) => cell)
  return cells.flatMap((cell) => [...cell.matchAll(/`([^`]+)`/g)].map(([, message = '']) => message))
}

test('the manual explains every hint about missing peers', () => {
  const lost = { id: '00000000000000cc', name: 'pi-3', address: '10.0.0.7:7946', url: 'http://10.0.0.7:8080' }
  const deps = {
    incompatibleHosts: () => ['10.0.0.9'],
    seeds: (): readonly SeedState[] => [
      { seed: 'pi-1:7946', state: 'unresolved' },
      { seed: '10.0.0.1:7946', state: 'unanswered' },
    ],
    otherKeyHosts: () => ['10.0.0.8'],
    unreachable: () =>
      ['ECONNREFUSED', 'status 404', 'connected, but no answer within 5 s'].map((failure) => ({
        url: 'http://10.0.0.2:8080',
        failure,
      })),
    lost: () => [{ ...lost, state: 'dead' as const, incarnation: 1 }],
    liveCount: () => 0,
    silent: () => ['192.168.1.2:7946, which sends from 10.0.0.3'],
    self: () => '10.0.0.4:7946',
    logger: { warn: () => undefined },
  }
  const hints = [false, true].flatMap((isOffline) => new Hints({ ...deps, isOffline: () => isOffline }).list())
  const explained = explainedIn('Health warnings').map((hint) => hint.split('…').map((part) => part.trim()))
  expect(hints).toHaveLength(10)
  expect(hints.filter((hint) => !explained.some((parts) => parts.every((part) => hint.includes(part))))).toEqual([])
})

/** Returns the arguments of each call that logs a warning or an error. */
function loggingCalls(source: string): readonly string[] {
  return [...source.matchAll(/[lL]ogger\s*\.(?:warn|error)\(/g)].map((match) => {
    const start = match.index + match[0].length
    let end = start
    for (let depth = 1; depth > 0; end++) depth += source[end] === '(' ? 1 : source[end] === ')' ? -1 : 0
    return source.slice(start, end - 1).trim()
  })
}

test('the manual explains every warning and error in the log of a node, and no others', () => {
  const files = globSync('src/**/*.ts', { cwd: root, exclude: ['src/{cli,dashboard,sdk}/**'] })
  const calls = files.flatMap((file) => loggingCalls(readFileSync(join(root, file), 'utf8')))
  // Values belong into fields, so that operators can search for a message.
  const messages = calls.map((call) => /(?:^|[,\s])'([a-z][^'\n]+)',?$/.exec(call)?.[1] ?? `not constant: ${call}`)
  expect(messages.length).toBeGreaterThan(35)
  expect([...new Set(messages)].toSorted()).toEqual(explainedIn('Log messages').toSorted())
})
