import fc from 'fast-check'
import { expect, test } from 'vitest'
import { createProgram } from '../../src/cli/commands.ts'
import { recordingTerminal } from '../cli/recording-terminal.ts'
import { createTestbed } from '../http/testbed.ts'
import { commandLines, rulesetCommandLines } from '../support/generators/command-lines.ts'
import { furtherCommandLines } from '../support/generators/further-options.ts'
import { requests } from '../support/generators/requests.ts'
import { isRequest } from '../support/generators/steps.ts'
import { heavy } from '../support/heavy.ts'

/** Operations with a body that store no flags, keys or settings: they evaluate, count, preview or sign in. */
const readingOperations =
  /^\w+ \/(evaluate|edge|ofrep|whatif|guards\/preview|track|usage|stream|login|sign-in|mesh\/bulk)\b/

/** Commands that change nothing at a node. `mcp` sends the requests that have generators. */
const readingCommands = [
  ...['serve', 'members', 'top', 'list', 'get', 'environments list', 'rule list', 'segments list', 'eval', 'why'],
  ...['whatif', 'diff', 'export', 'watch', 'audit export', 'audit verify', 'history', 'login', 'logout', 'profiles'],
  ...['open', 'keys list', 'keygen', 'stale', 'rollouts', 'usage', 'proposals list', 'proposals show', 'people list'],
  ...['webhooks list', 'webhooks deliveries', 'types', 'flood', 'mcp', 'segments help', 'backup', 'status'],
  'help',
]

test('every operation of /openapi.json that writes has a generator', async () => {
  const { send } = await createTestbed()
  const { paths } = (await send('GET', '/openapi.json')).json as { readonly paths: Record<string, object> }
  const writing = Object.entries(paths)
    .flatMap(([path, methods]) => Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`))
    .filter((operation) => !operation.startsWith('GET ') && !readingOperations.test(operation))
  expect(Object.keys(requests).sort()).toEqual(writing.sort())
})

test('every command that writes has a generator', () => {
  const names = createProgram({}, recordingTerminal().terminal).commands.flatMap((command) =>
    command.commands.length === 0 ? command.name() : command.commands.map((one) => `${command.name()} ${one.name()}`),
  )
  expect(Object.keys(commandLines).sort()).toEqual(names.filter((name) => !readingCommands.includes(name)).sort())
})

/** They select the node, the output or the confirmation. Previews add `--dry-run`. */
const neutralOptions = ['--url', '--profile', '--output', '--json', '--yes', '--dry-run']

test('every option of the commands that change flags is generated', heavy, () => {
  const program = createProgram({}, recordingTerminal().terminal)
  const missing = Object.entries(rulesetCommandLines).flatMap(([name, generator]) => {
    const command = name
      .split(' ')
      .reduce((parent, word) => parent.commands.find((one) => one.name() === word) ?? parent, program)
    const used = new Set(
      fc
        .sample(fc.oneof(generator, furtherCommandLines[name] ?? generator), 500)
        .flatMap((steps) => steps.flatMap((step) => (isRequest(step) ? [] : step.argv))),
    )
    const unused = command.options.filter(
      ({ long = '', short = '' }) => !used.has(long) && !used.has(short) && !neutralOptions.includes(long),
    )
    return unused.map(({ long }) => `${name} ${long}`)
  })
  // These need another server.
  expect(missing).toEqual([
    'release --stop-if',
    ...['--from', '--token', '--project', '--default', '--api-url'].map((option) => `import ${option}`),
  ])
})
