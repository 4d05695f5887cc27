import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isSafe } from 'redos-detector'
import { expect, test, vi } from 'vitest'
import { parseAst } from 'vitest/node'
import { HeaderParser, missesPerLayout } from '../../../src/http/transport/header-parser.ts'
import { vendorToDocument } from '../../support/vendor-to-document.ts'

/*
 * Some regular expressions take quadratic time or worse, because several repetitions can match the same part of the
 * input: `split(/\s*,\s*\/)` took 90 seconds for 200,000 spaces. A detector analyzes the backtracking of every
 * expression in `src/` and rejects unlimited backtracking.
 */
const source = join(import.meta.dirname, '../../../src')

/** It assembles patterns from fragments and header names, so its own test analyzes the ones that it runs. */
const headerParser = 'http/transport/header-parser.ts'

interface Found {
  readonly where: string
  readonly pattern: string
  readonly flags: string
}

function expressionsIn(file: string): Found[] {
  const text = readFileSync(join(source, file), 'utf8')
  const found: Found[] = []
  const visit = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return
    const { regex, start } = value as { regex?: { pattern: string; flags: string }; start?: number }
    if (regex) found.push({ where: `${file}:${text.slice(0, start).split('\n').length}`, ...regex })
    for (const child of Object.values(value)) visit(child)
  }
  visit(parseAst(text, { lang: file.endsWith('.tsx') ? 'tsx' : 'ts' }))
  return found
}

function allExpressions(): Found[] {
  return readdirSync(source, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.tsx?$/.test(file) && file !== headerParser)
    .flatMap(expressionsIn)
}

/**
 * Maximum number of backtracking paths per input position. A few come from alternatives. An unlimited number means
 * quadratic time.
 */
const scoreMax = 50

function isLinear({ pattern, flags }: Pick<Found, 'pattern' | 'flags'>): boolean {
  // Without an unlimited repetition, the number of steps at each position is limited.
  if (!/[*+]|\{\d+,\}/.test(pattern)) return true
  return isSafe(new RegExp(pattern, flags), { maxScore: scoreMax }).safe
}

test('every regular expression of the sources takes linear time', () => {
  const expressions = allExpressions()
  expect(expressions.length).toBeGreaterThan(20)
  expect(expressions.filter((found) => !isLinear(found)).map(({ where, pattern }) => `${where} /${pattern}/`)).toEqual(
    [],
  )
})

test.each([/\s*,\s*/, /^\s*[+-]?(?:\d+\.?\d*)$/, /(a+)+$/])('%s would be found', ({ source: pattern, flags }) => {
  expect(isLinear({ pattern, flags })).toBe(false)
})

test('regular expressions built at run time contain only limits', () => {
  const files = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.ts') && file !== headerParser,
  )
  const built = files.flatMap((file) => readFileSync(join(source, file), 'utf8').match(/\bRegExp\([^\n]*/g) ?? [])
  const others = built
    .flatMap((text) => text.match(/\$\{[^}]*\}/g) ?? [])
    .filter((part) => !/^\$\{\w+Max\}$/.test(part))
  expect(built.filter((text) => !text.includes('`'))).toEqual([])
  expect(others).toEqual([])
})

test("the header parser's patterns take linear time, even if names look like patterns", () => {
  const text = 'Host: x\r\n.*.*.*: y\r\na+a+|a+$: z\r\n\r\n'
  const parser = new HeaderParser()
  const exec = vi.spyOn(RegExp.prototype, 'exec')
  for (let i = 0; i <= missesPerLayout; i++) parser.parse(text, 0, text.length - 2)
  const used = new Set(exec.mock.contexts as RegExp[])
  exec.mockRestore()
  expect(used.size).toBe(2)
  // A sticky pattern is only tried at one position, like an anchored one.
  for (const { source, sticky } of used)
    expect(sticky && isLinear({ pattern: `^${source}`, flags: '' }), source).toBe(true)
})

test('a list of blanks in an Unleash strategy is read as Unleash reads it, however long', () => {
  const parameters = { userIds: ` a , b,${' '.repeat(200_000)}c ` }
  const feature = { name: 'f', enabled: true, strategies: [{ name: 'userWithId', parameters }] }
  const { document } = vendorToDocument('unleash', { version: 2, features: [feature] }, 'default')
  expect(JSON.stringify(document.flags)).toContain('"values":[" a","b","c "]')
})
