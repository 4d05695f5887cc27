import { expect, test } from 'vitest'
import { createTestbed } from '../http/testbed.ts'
import { listCommandLine } from './command-line.ts'
import { openApiBreaks } from './openapi-breaks.ts'
import { readRecorded, releases } from './recordings.ts'

/**
 * Intended changes of the documented API, by the release that they differ from. CHANGELOG.md names each restriction.
 */
const intended: Readonly<Record<string, readonly string[]>> = {
  '8c66878': [
    // A private ruleset has no times.
    'GET /ruleset 200.flags[].createdAt was always present',
    'GET /ruleset 200.flags[].updatedAt was always present',
    'GET /ruleset 200.segments[].createdAt was always present',
    'GET /ruleset 200.segments[].updatedAt was always present',
    // An empty name was never one of a namespace or an environment.
    'POST /ofrep/v1/evaluate/flags/{key} query namespace minLength was none and is 1',
    'POST /ofrep/v1/evaluate/flags/{key} query environment minLength was none and is 1',
    'POST /ofrep/v1/evaluate/flags query namespace minLength was none and is 1',
    'POST /ofrep/v1/evaluate/flags query environment minLength was none and is 1',
    // Nodes still serve this route to each other. It is not for programs.
    'POST /mesh/bulk is gone',
  ],
}

test.each(releases)('the API has every route, parameter, field and value that it had in %s', async (release) => {
  const { send } = await createTestbed()
  const current = (await send('GET', '/openapi.json')).json as Parameters<typeof openApiBreaks>[1]
  const breaks = openApiBreaks(JSON.parse(readRecorded(release, 'openapi.json.gz')), current)
  expect(breaks.filter((change) => !intended[release]?.includes(change))).toEqual([])
})

const commandLine = new Set(await listCommandLine())

function isStillOffered(line: string): boolean {
  // `flags-mesh segments --json` runs the default subcommand, and `flags-mesh --port 80` the default command.
  const forms = [line, line.replace(': ', ' list: '), line.replace(/^help: /, 'serve: ')]
  return forms.some((form) => commandLine.has(form))
}

test.each(releases)('the command line has every command, option, variable and default that it had in %s', (release) => {
  const recorded = readRecorded(release, 'commands.txt').trim().split('\n')
  expect(recorded.length).toBeGreaterThan(100)
  expect(recorded.filter((line) => !isStillOffered(line))).toEqual([])
})

test('the comparison includes commands with a hyphen', () => {
  expect(commandLine).toContain('key-pattern: --namespace')
})
