import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { buffer, text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { freeTcpPort, freeUdpPort } from '../../scripts/cluster/free-ports.ts'
import { runCli } from '../../src/cli/cli.ts'
import { recordingTerminal } from '../cli/recording-terminal.ts'
import { temporaryFolder } from '../cli/temporary-folder.ts'
import { startTestbed } from '../sdk/testbed.ts'
import { ask, type MeshMember } from '../support/cluster/api.ts'
import { whenReady } from '../support/cluster/launch.ts'
import { spawnForTest, startNode, uniqueCluster } from '../support/cluster/node-process.ts'
import { contexts } from '../support/generators/names.ts'
import type { IdentityProvider } from '../support/identity-provider.ts'
import { ProviderBrowser, startIdentityProvider } from '../support/identity-provider.ts'
import { prepareMigrations } from './migration-guides.ts'

const root = join(import.meta.dirname, '../..')

/** The pages that a newcomer reads, in this order. Their commands continue with the flags of the pages before. */
const pages = [
  'README.md',
  'docs/guides/concepts.md',
  'docs/reference/environments.md',
  'docs/reference/evaluation.md',
  'docs/guides/command-line.md',
  'docs/reference/impact.md',
  'docs/guides/agents.md',
  'docs/guides/experiments.md',
  'docs/guides/holdouts.md',
  'docs/guides/bandits.md',
  'docs/reference/events.md',
]

/** Commands for other machines, for packages, or for a state that the pages describe in words. */
const elsewhere = /^(?:tar|npm|docker|git|kill|\.\/flags-mesh|sudo|claude|codex|code|flags-mesh login) /

/** A command with the output that the page shows. */
interface Step {
  readonly page: string
  readonly command: string
  readonly shown?: string
}

function stepsOf(page: string): Step[] {
  const markdown = readFileSync(join(root, page), 'utf8')
  return [...markdown.matchAll(/^```(sh|console)\n(.*?)^```/gms)].flatMap(([, kind, block = '']) =>
    kind === 'sh'
      ? [
          {
            page,
            command: block
              .split('\n')
              .filter((line) => !elsewhere.test(line))
              .join('\n'),
          },
        ]
      : block.split(/^\$ /m).flatMap((step) => {
          const [command = '', ...output] = step.split('\n')
          return command === '' || elsewhere.test(command) ? [] : [{ page, command, shown: output.join('\n') }]
        }),
  )
}

/** Replaces what differs between two runs. `…` stands for any text in a line. */
function comparable(output: string): string {
  return output
    .replaceAll(/\b[0-9a-f]{32}\b/g, '…')
    .replaceAll(/\d[\d.]* (?:ms|s|min) ago/g, '… ago')
    .replaceAll(/[ \t]+/g, ' ')
    .trim()
}

/**
 * Runs commands in one shell. Its `flags-mesh` sends the arguments and the variables to this process, because starting
 * Node.js takes most of the time of a command.
 */
async function openShell(url: string, home: string) {
  writeFileSync(join(home, 'easy_cluster.sh'), '#!/bin/sh\n', { mode: 0o755 })
  for (const name of ['flags', 'src']) mkdirSync(join(home, name), { recursive: true })
  writeFileSync(join(home, 'users.json'), '[{"targetingKey": "ann"}]')
  writeFileSync(join(home, 'beta.csv'), 'ann\nbob\n')
  const server = createServer(async (request, response) => {
    const [variables = '', ...argv] = String(await buffer(request)).split('\0--\0')
    const env = Object.fromEntries(variables.split('\0').map((pair) => pair.split(/=(.*)/s).slice(0, 2)))
    // A terminal shows both streams in the order of their lines. A file receives only standard output.
    let output = ''
    const write = (text: string) => {
      output += text
    }
    const terminal = { out: write, err: env.WRITES_FILE ? () => {} : write, watched: false }
    const given = (argv[0] ?? '').split('\0').slice(0, -1)
    const args = given.map((arg) => (/^[\w-]+(?:\/[\w.-]*|\.\w+)$/.test(arg) ? join(home, arg) : arg))
    const code = await runCli(args, env, async () => undefined, terminal)
    response.statusCode = code === 0 ? 200 : 400
    response.end(output.replaceAll(`${home}/`, ''))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  const own = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const preamble = `
    flags-mesh() {
      if [ -f /dev/stdout ]; then local -x WRITES_FILE=1; fi
      { env -0; printf -- '--\\0'; printf '%s\\0' "$@"; } | curl -s --fail-with-body --data-binary @- ${own}
    }
    alias() { :; }
    failed=0
    trap 'failed=1' ERR
    export FLAGS_URL=${url} XDG_CONFIG_HOME=${home}
  `
  return async (steps: readonly Step[]): Promise<readonly { readonly output: string; readonly code: number }[]> => {
    const mark = '\u0001'
    const script = steps.map(
      ({ command }) =>
        `${command.replaceAll(/(?:localhost|127\.0\.0\.1):80\d\d/g, url.slice('http://'.length))}\nprintf '${mark}%s${mark}' "$failed"; failed=0`,
    )
    const bash = spawn('bash', [], { cwd: home, env: { PATH: process.env.PATH }, stdio: 'pipe' })
    bash.stdin.end(`exec 2>&1\n${preamble}\n${script.join('\n')}\n`)
    const parts = (await text(bash.stdout)).split(mark)
    return steps.map((_, index) => ({ output: parts[2 * index] ?? '', code: Number(parts[2 * index + 1]) }))
  }
}

/** Runs the steps, and describes those that fail or print something else than their page shows. */
async function faultsOf(url: string, steps: readonly Step[], home = temporaryFolder()): Promise<string> {
  const results = await (await openShell(url, home))(steps)
  return steps.flatMap((step, index) => faultOf(step, results[index]) ?? []).join('\n\n')
}

function faultOf({ page, command, shown }: Step, { output = '', code = 1 } = {}): string | undefined {
  const [is, expected] = [comparable(output), comparable(shown ?? '')]
  const pattern = new RegExp(`^${expected.split('…').map(RegExp.escape).join('.*')}$`)
  const isRight = shown === undefined ? code === 0 : pattern.test(is)
  return isRight ? undefined : `${page}: ${command}\n${is}${shown === undefined ? '' : `\ninstead of\n${expected}`}`
}

test('the commands of the pages run in their order, with the output that the pages show', async () => {
  const { url } = await startTestbed()
  // The node of the test does not restart with the admin key of the page.
  const withoutKeys: Step = { page: '', command: 'unset FLAGS_API_KEY FLAGS_ADMIN_KEY FLAGS_ENVIRONMENT' }
  const steps = pages.flatMap((page) => [...stepsOf(page), withoutKeys])
  expect(steps.length).toBeGreaterThan(25)
  expect(await faultsOf(url, steps)).toBe('')
})

test('a real node takes a flag through the steps of "Release a feature" and "Handle an incident"', async () => {
  const { url } = await startNode({ dataDir: ':memory:', cluster: uniqueCluster() })
  const steps = ['docs/guides/release-a-feature.md', 'docs/guides/handle-an-incident.md'].flatMap(stepsOf)
  expect(steps.length).toBeGreaterThan(7)
  expect(await faultsOf(url, steps)).toBe('')
})

/** Returns the variables in the `ini` blocks of a text. */
function settingsIn(markdown: string): Record<string, string> {
  const blocks = [...markdown.matchAll(/^```ini\n(.*?)^```/gms)].map(([, block]) => block).join('')
  return Object.fromEntries([...blocks.matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value]) => [name, value]))
}

/** Signs a person in from the command line, and returns the key of the session. */
async function sessionOf(provider: IdentityProvider, url: string, name: string): Promise<string> {
  const [folder, { terminal, output }] = [temporaryFolder(), recordingTerminal()]
  provider.user = name
  const login = runCli(['login', url, '--sign-in'], { XDG_CONFIG_HOME: folder }, async () => undefined, terminal)
  await expect.poll(() => output.err).toContain('confirm the code')
  await new ProviderBrowser().open(/http\S+/.exec(output.err)?.[0] ?? '')
  expect(await login, output.err).toBe(0)
  return JSON.parse(readFileSync(join(folder, 'flags-mesh/config'), 'utf8')).profiles.default.apiKey
}

/** Separates a block's `flags-mesh` commands, because each of them can need an approval. */
function splitCommands(step: ReturnType<typeof stepsOf>[number]) {
  const lines = step.command.trim().split('\n')
  return lines.length > 1 && lines.every((line) => line.includes('flags-mesh '))
    ? lines.map((command) => ({ ...step, command }))
    : step
}

/** Follows the release and incident guides in the namespace of a team. Returns the commands that needed an approval. */
async function releaseAsTeam(
  url: string,
  namespace: string,
  keys: Readonly<Record<'admin' | 'author' | 'colleague', string>>,
) {
  const shell = await openShell(url, temporaryFolder())
  async function run(key: string, command: string) {
    const settings = `export FLAGS_API_KEY=${key} FLAGS_NAMESPACE=${namespace}`
    const curl = 'curl() { command curl -H "x-api-key: $FLAGS_API_KEY" "$@"; }'
    // Each command gets a new shell, but the incident guide sets a variable.
    const keepVersion = `version=$(cat .version 2>/dev/null || true); trap 'echo "$version" >.version' EXIT`
    const [{ output = '', code = 1 } = {}] = await shell([
      { page: '', command: [settings, curl, keepVersion, command].join('\n') },
    ])
    return { output: output.replace(` -n ${namespace}`, ''), code }
  }
  const proposed = []
  for (const step of ['docs/guides/release-a-feature.md', 'docs/guides/handle-an-incident.md']
    .flatMap(stepsOf)
    .flatMap(splitCommands)) {
    const result = await run(step.command.startsWith('flags-mesh init') ? keys.admin : keys.author, step.command)
    const [, id] = /\/proposals\/(\w+)/.exec(result.output) ?? []
    if (id === undefined) expect(faultOf(step, result)).toBeUndefined()
    else {
      expect((await run(keys.colleague, `flags-mesh proposals approve ${id}`)).output).toContain('Applied.')
      proposed.push(step.command.split(' ')[1])
    }
  }
  return proposed
}

test('the mesh of "Go to production" takes each migration, lets two teams follow "Release a feature", and survives the loss of a node', async () => {
  const page = 'docs/guides/go-to-production.md'
  const home = temporaryFolder()
  const secret = (file: string) => readFileSync(join(home, file), 'utf8').trim()
  const provider = await startIdentityProvider({
    accounts: [
      { sub: 'ada', groups: ['shop', 'staff'] },
      { sub: 'bob', groups: ['billing'] },
      { sub: 'cleo', groups: ['developers'] },
    ],
  })
  onTestFinished(() => provider.stop())
  const places: { readonly port: number; readonly meshPort: number }[] = []
  for (let i = 0; i < 3; i++) places.push({ port: await freeTcpPort(), meshPort: await freeUdpPort() })
  // The first node stands in for the load balancer, which the project `rehearsal` covers.
  const url = `http://127.0.0.1:${places[0]?.port}`
  const onLoopback = (documented: string) =>
    documented
      .replaceAll('https://flags.example.com', url)
      .replaceAll('https://id.example.com', provider.issuer)
      .replaceAll(/10\.0\.1\.(\d):7946/g, (_, number) => `127.0.0.1:${places[number - 1]?.meshPort}`)
      .replaceAll(/\b(?:10\.0\.0\.5|0\.0\.0\.0)\b/g, '127.0.0.1')
  const settings = settingsIn(onLoopback(readFileSync(join(root, page), 'utf8')))
  const steps = stepsOf(page).map((step) => ({ ...step, command: onLoopback(step.command) }))
  expect(JSON.stringify([settings, steps]), 'all addresses are on loopback').not.toMatch(/\.example|\b10\.\d+\./)

  const firstRequest = steps.findIndex(({ command }) => command.includes('export FLAGS_URL'))
  expect(steps.length - firstRequest).toBeGreaterThan(10)
  expect(await faultsOf(url, steps.slice(0, firstRequest), home)).toBe('')

  // As in the systemd unit of the Debian package.
  const env = {
    ...settings,
    FLAGS_SIGN_IN_SECRET: provider.signIn.secret,
    FLAGS_SIGN_IN_SCOPE: provider.signIn.scope,
    FLAGS_MESH_KEY_FILE: join(home, 'mesh-key'),
    FLAGS_ADMIN_KEY_FILE: join(home, 'admin-key'),
  }
  const nodes = places.map(({ port }) => ({ url: `http://127.0.0.1:${port}` }))
  const [first] = await Promise.all(
    places.map(({ port, meshPort }) => {
      const args = ['--port', `${port}`, '--mesh-port', `${meshPort}`, '--data-dir', join(home, `data-${port}`)]
      return whenReady(spawnForTest(args, { env }))
    }),
  )
  const states = async () => {
    const response = await ask({ url }, 'GET', '/mesh', undefined, secret('admin-key'))
    return (response?.body.members as MeshMember[] | undefined)?.map(({ state }) => state)
  }
  await expect.poll(states).toEqual(['alive', 'alive', 'alive'])
  expect(await faultsOf(url, steps.slice(firstRequest), home)).toBe('')

  const key = await ask(
    { url },
    'POST',
    '/keys',
    { name: 'migration', role: 'write', reviewed: true },
    secret('admin-key'),
  )
  for (const [country, percentage] of [
    ['DE', 30],
    ['FR', 60],
  ] as const)
    for (const { page, key: flagKey, localize, expected } of await prepareMigrations(home, country, percentage)) {
      const imports = stepsOf(page).map((step) => ({
        ...step,
        command: `export FLAGS_API_KEY=${key?.body.secret}\n${localize(step.command)}`,
      }))
      expect(await faultsOf(url, imports, home)).toBe('')
      const requests = contexts.map((context) => ({ flagKey, context }))
      const served = await ask({ url }, 'POST', '/evaluate/batch', { requests }, secret('orders-api.key'))
      expect(served?.body.results, page).toMatchObject(expected.map((value) => ({ value })))
    }

  for (const grant of [
    { value: 'shop', role: 'write', namespaces: ['shop'] },
    { value: 'billing', role: 'write', namespaces: ['billing'] },
    { value: 'staff', role: 'read' },
  ])
    await ask({ url }, 'POST', '/grants', { claim: 'groups', ...grant }, secret('admin-key'))
  const colleague = await sessionOf(provider, url, 'cleo')
  const [ada, bob] = [await sessionOf(provider, url, 'ada'), await sessionOf(provider, url, 'bob')]
  const proposed = await Promise.all([
    releaseAsTeam(url, 'shop', { admin: secret('admin-key'), author: ada, colleague }),
    releaseAsTeam(url, 'billing', { admin: secret('admin-key'), author: bob, colleague }),
  ])
  for (const commands of proposed)
    expect(commands).toEqual(['on', 'release', 'release', 'delete', 'on', 'rollout', 'on', 'rollout', 'on'])

  const evaluate = async (node: { readonly url: string }) =>
    (await ask(node, 'GET', '/flags/new-checkout/evaluate?user_id=user-4', undefined, secret('orders-api.key')))?.body
  const result = { reason: 'DISABLED' }
  await expect.poll(() => Promise.all(nodes.map(evaluate))).toMatchObject([result, result, result])
  await first?.end('SIGKILL')
  expect(await Promise.all(nodes.slice(1).map(evaluate))).toMatchObject([result, result])
})
