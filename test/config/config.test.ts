import { randomBytes } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { availableParallelism, hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { describeConfig, readConfig } from '../../src/config/config.ts'
import { unquoteTelemetry } from '../../src/config/environment.ts'
import { unreachableFamily } from '../../src/config/listen-host.ts'
import { UsageError } from '../../src/config/option-parser.ts'
import { testWith } from '../support/test-with.ts'

const meshKey = randomBytes(32).toString('base64')
const adminKey = 'an-admin-key-of-some-length'

function complaintOf(argv: readonly string[], env: NodeJS.ProcessEnv = {}): string {
  try {
    readConfig(argv, env)
  } catch (error) {
    if (error instanceof UsageError) return error.message
    throw error
  }
  return 'none'
}

function fileWith(content: string | Buffer): string {
  const directory = mkdtempSync(join(tmpdir(), 'flags-config-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const path = join(directory, 'secret')
  writeFileSync(path, content)
  return path
}

test('without options or variables the defaults of the contract hold', () => {
  expect(readConfig([], {})).toEqual({
    host: '127.0.0.1',
    port: 8080,
    meshPort: 7946,
    flagdPort: null,
    meshPortFixed: false,
    advertise: null,
    advertisedPorts: { mesh: null, http: null },
    publicUrl: null,
    balancerUrl: null,
    restore: null,
    trustedProxies: [],
    cluster: 'flags',
    multicast: { host: '239.255.70.71', port: 7947 },
    seeds: [],
    newMesh: false,
    dataDir: join('data', '8080'),
    meshKeyring: [],
    adminKey: undefined,
    rateLimitPerMinute: 1000,
    evaluateRateLimitPerMinute: 0,
    adminRateLimitPerMinute: 0,
    logEntriesMax: 100_000,
    logMs: 7_776_000_000,
    logBytesMax: 1e8,
    rejoin: false,
    renameMesh: false,
    rulesetBytesMax: 1e8,
    usageBytesPerSecond: 2_048,
    slowNetwork: false,
    saveMs: 0,
    usageInMemory: false,
    hooksPrivate: false,
    serverNamespaces: [],
    tls: undefined,
    corsOrigins: ['*'],
    tracing: false,
    eventPercent: 0,
    logLevel: 'info',
    name: hostname().slice(0, 64),
    drainMs: 0,
    handOverMs: 6_000,
    idleMs: 72_000,
    insecure: false,
    workers: 1,
    warnings: [],
    mistakes: [],
  })
})

test('an option wins over its variable, and a variable over the default', () => {
  expect(readConfig(['--port', '9001'], { FLAGS_PORT: '9002', FLAGS_CLUSTER: 'blue' })).toMatchObject({
    port: 9001,
    cluster: 'blue',
    dataDir: join('data', '9001'),
  })
  expect(readConfig(['--port=9001', '--port=9003'], {}).port).toBe(9003)
})

test('an empty variable counts as one that is not set', () => {
  expect(readConfig([], { FLAGS_PORT: '', FLAGS_MESH_KEY: '', FLAGS_ADMIN_KEY: '' })).toEqual(readConfig([], {}))
})

test('a mesh port set by hand is fixed, and 0 is none', () => {
  expect(readConfig(['--mesh-port', '7946'], {}).meshPortFixed).toBe(true)
  expect(readConfig([], { FLAGS_MESH_PORT: '7950' }).meshPortFixed).toBe(true)
  expect(readConfig(['--mesh-port', '0'], {}).meshPortFixed).toBe(false)
})

test('seeds are addresses with ports, separated by commas', () => {
  expect(readConfig(['--seeds', 'a.example:7946, [::1]:7947,10.0.0.5:1,'], {}).seeds).toEqual([
    { host: 'a.example', port: 7946 },
    { host: '::1', port: 7947 },
    { host: '10.0.0.5', port: 1 },
  ])
})

test('a host name can have capitals', () => {
  expect(readConfig(['--host', 'LocalHost'], {}).host).toBe('localhost')
})

test('multicast can be off', () => {
  expect(readConfig(['--multicast', 'off'], {}).multicast).toBeNull()
})

test('a variable that ends in _FILE names the file of a secret, and the variable itself and the option win over it', () => {
  const env = {
    FLAGS_ADMIN_KEY_FILE: fileWith(`${adminKey}\n`),
    FLAGS_MESH_KEY_FILE: fileWith(`${meshKey},\n${meshKey}\n`),
  }
  expect(readConfig([], env).adminKey).toBe(adminKey)
  expect(readConfig([], env).meshKeyring).toHaveLength(2)
  expect(readConfig([], { ...env, FLAGS_ADMIN_KEY: 'from-the-variable' }).adminKey).toBe('from-the-variable')
  expect(readConfig(['--mesh-key', meshKey], env).meshKeyring).toHaveLength(1)
})

test.each([
  [['--prot', '1'], 'There is no option --prot'],
  [['-p', '1'], 'There is no option -p'],
  [['--no-insecure'], 'There is no option --no-insecure'],
  [['--port'], '--port wants a value'],
  [['stray'], 'Unexpected argument stray'],
  [['--port', '65536'], "--port must be a whole number from 0 to 65535, not '65536'"],
  [['--port', '80.5'], "not '80.5'"],
  [['--port', ''], "--port must be a whole number from 0 to 65535, not ''"],
  [['--mesh-port', '-1'], "--mesh-port must be a whole number from 0 to 65535, not '-1'"],
  [['--host', 'a b'], "--host must be an address or a host name, not 'a b'"],
  [['--advertise', '0.0.0.0'], '--advertise must be'],
  [['--advertise', 'host:0'], '--advertise must be'],
  [['--advertise-port', '0'], '--advertise-port must be'],
  [['--cluster', 'a/b'], '--cluster must be'],
  [['--multicast', '10.0.0.1:7947'], '--multicast must be'],
  [['--multicast', '239.255.70.71'], '--multicast must be'],
  [['--seeds', 'a.example'], '--seeds must be'],
  [['--seeds', 'a.example:0'], '--seeds must be'],
  [['--insecure=maybe'], "--insecure must be true or false, not 'maybe'"],
  [['--rate-limit', '-5'], '--rate-limit must be'],
  [['--log-entries-max', '999'], '--log-entries-max must be'],
  [['--log-mb-max', '0'], '--log-mb-max must be'],
  [['--cors-origins', 'shop.example'], '--cors-origins must be'],
  [['--cors-origins', 'https://shop.example/'], '--cors-origins must be'],
  [['--data-dir', './data # of the shop'], '--data-dir must be the path of a directory'],
  [['--data-dir', '~/flags'], '--data-dir must be the path of a directory'],
  [['--data-dir', '"/var/lib/flags"'], '--data-dir must be the path of a directory'],
  [['--data-dir', '/data\r'], '--data-dir must be the path of a directory'],
  [['--data-dir', 'file:///data'], '--data-dir must be the path of a directory'],
  [['--log-level', 'loud'], "--log-level must be one of trace, debug, info, warn, error, fatal, silent, not 'loud'"],
])('%j is rejected and named', (argv, complaint) => {
  expect(complaintOf(argv)).toContain(complaint)
})

test('quotes and carriage returns of env files are not part of a value', () => {
  const env = { FLAGS_ADMIN_KEY: '"0123456789abcdef0123"\r', FLAGS_SEEDS: "'127.0.0.1:7946,'", FLAGS_INSECURE: 'True' }
  const { adminKey, seeds } = readConfig([], env)
  expect({ adminKey, seeds: seeds.length }).toEqual({ adminKey: '0123456789abcdef0123', seeds: 1 })
})

test('a node names an empty file of a key, without which it accepts every request', () => {
  const mistakes = (source: string) => [`${source} is empty, and has no effect.`]
  const file = { FLAGS_ADMIN_KEY_FILE: fileWith('\n') }
  expect(readConfig([], file)).toMatchObject({ adminKey: undefined, mistakes: mistakes('FLAGS_ADMIN_KEY_FILE') })
  expect(readConfig(['--mesh-key', ''], {}).mistakes).toEqual(mistakes('--mesh-key'))
  expect(readConfig([], { FLAGS_ADMIN_KEY: '' }).mistakes).toEqual([])
})

test.each([`"${adminKey}`, `${adminKey}'`, `'${adminKey}"`])(
  'the quote in %s belongs to the value, and the node names the variable',
  (text) => {
    const mistakes = (source: string) => [`${source} has a quote at only one end, which belongs to the value.`]
    const [own, file] = [{ FLAGS_ADMIN_KEY: text }, { FLAGS_ADMIN_KEY_FILE: fileWith(text) }]
    expect(readConfig([], own)).toMatchObject({ adminKey: text, mistakes: mistakes('FLAGS_ADMIN_KEY') })
    expect(readConfig([], file)).toMatchObject({ adminKey: text, mistakes: mistakes('FLAGS_ADMIN_KEY_FILE') })
    const enclosed = text.startsWith('"') ? `'${text}'` : `"${text}"`
    expect(readConfig([], { FLAGS_ADMIN_KEY: enclosed }).adminKey).toBe(text)
  },
)

test('a name that no namespace can have is a mistake', () => {
  const { serverNamespaces, mistakes } = readConfig(['--server-namespaces', 'billing shop,ops'], {})
  expect(serverNamespaces).toContain('ops')
  expect(mistakes).toEqual([expect.stringContaining("'billing shop', which is not a valid namespace")])
})

test('a directory with the quotes or the comment of an env file in its name is named, because it can have the data', () => {
  const directory = mkdtempSync(join(tmpdir(), 'flags-config-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const commented = `${directory}/data # local`
  const inDirectory = (text: string) => complaintOf([], { FLAGS_DATA_DIR: text })
  expect(inDirectory(commented)).not.toContain('There is a directory')
  mkdirSync(commented)
  expect(inDirectory(commented)).toContain(`an earlier release stored its data. Rename '${commented}'`)

  // A path that begins with a quote is relative.
  const checkout = process.cwd()
  process.chdir(directory)
  onTestFinished(() => process.chdir(checkout))
  const quoted = '"flags/data"'
  const read = () => readConfig([], { FLAGS_DATA_DIR: quoted })
  expect(read().mistakes).toEqual([])
  mkdirSync(quoted, { recursive: true })
  expect(read().mistakes).toEqual([expect.stringContaining('because it kept the quotes')])
})

test('the file of a secret can be one that PowerShell has written', () => {
  const file = fileWith(Buffer.from(`\ufeff"${adminKey}"\r\n`, 'utf16le'))
  expect(readConfig([], { FLAGS_ADMIN_KEY_FILE: `"${file}"` }).adminKey).toBe(adminKey)
})

test('quotes around the variables of OpenTelemetry are ignored', () => {
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: '"http://127.0.0.1:4318"', OTEL_TRACES_EXPORTER: "'none'" }
  expect(readConfig([], env)).toMatchObject({ tracing: false, eventPercent: 100 })
  unquoteTelemetry(env)
  expect(env).toEqual({ OTEL_EXPORTER_OTLP_ENDPOINT: 'http://127.0.0.1:4318', OTEL_TRACES_EXPORTER: 'none' })
})

test('lists may end with a comma, and names may have any letter case', () => {
  const options = ['--cors-origins', 'https://a.example,', '--multicast', 'Off']
  const config = readConfig([...options, '--data-dir', ':MEMORY:'], {})
  expect(config).toMatchObject({ corsOrigins: ['https://a.example'], multicast: null, dataDir: ':memory:' })
})

test('a log level may be written in any case', () => {
  expect(readConfig([], { FLAGS_LOG_LEVEL: 'DEBUG' }).logLevel).toBe('debug')
})

test('every setting that is wrong is named, by the option or variable that gave it', () => {
  const complaints = complaintOf(['--port', 'x'], { FLAGS_LOG_LEVEL: 'loud' }).split('\n')
  expect(complaints).toHaveLength(2)
  expect(complaints[0]).toContain('--port')
  expect(complaints[1]).toContain('FLAGS_LOG_LEVEL')
})

test.each([
  'short',
  'bm90IDMyIGJ5dGVzLCBub3QgMzI=',
  `${meshKey},oops-secret`,
  `${meshKey.slice(0, 20)}*${meshKey.slice(21)}`,
])('the mesh key %s is rejected without showing it', (key) => {
  for (const complaint of [complaintOf(['--mesh-key', key]), complaintOf([], { FLAGS_MESH_KEY: key })]) {
    expect(complaint).toMatch(/mesh-key must be|FLAGS_MESH_KEY must be/)
    expect(complaint).toContain('flags-mesh keygen mesh')
    expect(complaint).not.toContain(key)
  }
})

test('an admin key that can be guessed is rejected without showing it', () => {
  const complaint = complaintOf([], { FLAGS_ADMIN_KEY: 'hunter2' })
  expect(complaint).toContain('FLAGS_ADMIN_KEY must be at least 16 ASCII characters')
  expect(complaint).not.toContain('hunter2')
})

test('origins are a list, any, or none', () => {
  const originsOf = (text: string) => readConfig(['--cors-origins', text], {}).corsOrigins
  expect(originsOf('https://shop.example, http://localhost:3000')).toEqual([
    'https://shop.example',
    'http://localhost:3000',
  ])
  expect(originsOf('*')).toEqual(['*'])
  expect(originsOf('off')).toEqual([])
})

test('a certificate and its key go together, and are tried before the node starts', () => {
  const fixture = (name: string) => fileURLToPath(new URL(`../http/fixtures/${name}.pem`, import.meta.url))
  const tlsOf = (cert: string, key: string) => ['--tls-cert', cert, '--tls-key', key]
  const [certFile, keyFile] = [fixture('first.cert'), fixture('first.key')]
  expect(readConfig(tlsOf(certFile, keyFile), {}).tls).toEqual({ certFile, keyFile })
  expect(complaintOf(['--tls-cert', certFile])).toContain('Set both')
  expect(complaintOf(['--tls-key', keyFile])).toContain('Set both')
  expect(complaintOf(tlsOf(certFile, fixture('second.key')))).toContain('cannot be used together')
  expect(complaintOf(tlsOf('/nowhere/cert.pem', keyFile))).toContain('/nowhere/cert.pem')
})

test('the file of a secret that is not there is named by its variable', () => {
  expect(complaintOf([], { FLAGS_MESH_KEY_FILE: '/nowhere/at-all' })).toContain('FLAGS_MESH_KEY_FILE')
})

test.each(['0.0.0.0', '::', '10.1.2.3', 'flags.internal'])('the host %s wants both keys, or --insecure', (host) => {
  expect(complaintOf(['--host', host])).toMatch(
    /--mesh-key .*keygen mesh.* and --admin-key .*keygen api.* or --insecure/,
  )
  expect(complaintOf(['--host', host, '--mesh-key', meshKey])).toMatch(/give it --admin-key/)
  expect(complaintOf(['--host', host, '--admin-key', adminKey])).toMatch(/give it --mesh-key/)
  expect(readConfig(['--host', host, '--mesh-key', meshKey, '--admin-key', adminKey], {}).host).toBe(host)
  expect(readConfig(['--host', host, '--insecure'], {}).host).toBe(host)
  expect(readConfig(['--host', host], { FLAGS_INSECURE: '1' }).host).toBe(host)
})

test.each(['127.0.0.1', '127.8.9.10', '::1', 'localhost'])('the host %s needs no keys', (host) => {
  expect(readConfig(['--host', host], {}).host).toBe(host)
})

test('the help names the option, the variable and the default of each setting', () => {
  const help = describeConfig()
  for (const [option, variable, preset] of [
    ['--port PORT', 'FLAGS_PORT', '8080'],
    ['--multicast GROUP:PORT', 'FLAGS_MULTICAST', '239.255.70.71:7947'],
    ['--mesh-key KEY,...', 'FLAGS_MESH_KEY, FLAGS_MESH_KEY_FILE', 'none'],
    ['--data-dir DIR', 'FLAGS_DATA_DIR', './data/PORT'],
  ] as const) {
    expect(help).toContain(option)
    expect(help).toContain(`[${variable}; default: ${preset}]`)
  }
})

test('a node with an IPv6 address for peers listens on IPv6, or warns', () => {
  const pod = { FLAGS_HOST: '0.0.0.0', FLAGS_ADVERTISE: 'fd00::7', FLAGS_INSECURE: 'true' }
  expect(readConfig([], pod)).toMatchObject({ host: '::', warnings: [] })
  expect(readConfig([], { ...pod, FLAGS_ADVERTISE: '10.0.0.7' })).toMatchObject({ host: '0.0.0.0', warnings: [] })
  expect(readConfig([], { ...pod, FLAGS_HOST: '::', FLAGS_ADVERTISE: '10.0.0.7' }).warnings).toEqual([])
  expect(unreachableFamily(readConfig(['--advertise', '::1'], {}))).toBe(
    '--advertise ::1 is IPv6, but --host 127.0.0.1 accepts only IPv4.',
  )
})

test('unknown variables are ignored with a warning, also those that end in _FILE', () => {
  const unknown = ['FLAGS_NO_SUCH', 'FLAGS_NO_SUCH_FILE', 'FLAGS_PORT_FILE', 'FLAGS_FILE']
  const env = {
    ...Object.fromEntries(unknown.map((name) => [name, 'x'])),
    FLAGS_URL: 'http://a',
    FLAGS_PROFILE: 'shop',
    FLAGS_ADMIN_KEY_FILE: '',
  }
  expect(readConfig([], env).warnings).toEqual(
    unknown.map((name) => `${name} is unknown: flags-mesh serve --help lists the variables`),
  )
})

testWith('Linux', process.platform === 'linux')(
  'workers are counted, or one a core; whoever wants to hear of every request has one',
  () => {
    expect(readConfig(['--workers', '3'], {}).workers).toBe(3)
    expect(readConfig(['--workers', 'auto'], {}).workers).toBe(availableParallelism())
    expect(() => readConfig(['--workers', '0'], {})).toThrow('auto, or a whole number from 1 to 64')
    const { workers, warnings } = readConfig(['--workers', '3', '--log-level', 'debug'], {})
    expect([workers, warnings]).toEqual([1, [expect.stringContaining('--workers does not apply')]])
  },
)

test('a rate limit that is set by hand is for keys that evaluate too', () => {
  expect(readConfig(['--rate-limit', '1000'], {})).toMatchObject({
    rateLimitPerMinute: 1000,
    evaluateRateLimitPerMinute: 1000,
  })
})

test.each([
  ['https://flags.example.org/ff/', 'https://flags.example.org/ff'],
  ['http://localhost:8080', 'http://localhost:8080'],
])('the public URL %s is told as %s', (given, publicUrl) => {
  expect(readConfig(['--public-url', given], {}).publicUrl).toBe(publicUrl)
})

test.each(['flags.example.org', 'ftp://x', 'https://a, https://b', 'https://a?b'])('%s is no public URL', (given) => {
  expect(() => readConfig(['--public-url', given], {})).toThrow('--public-url')
})

test('a mesh key that also accepts messages without encryption is a mistake after the change to the first key', () => {
  const key = Buffer.alloc(32, 7).toString('base64')
  const mistakes = ['--mesh-key also accepts messages without encryption: remove none when all nodes have the key.']
  for (const text of [`none,${key}`, `${key}, none`])
    expect(readConfig(['--mesh-key', text], {}).mistakes).toEqual(mistakes)
  for (const text of [key, 'none', '']) expect(readConfig([`--mesh-key=${text}`], {}).mistakes).not.toEqual(mistakes)
})

test('a switch for one start is a mistake in later ones', () => {
  const { mistakes } = readConfig(['--new-mesh'], { FLAGS_RENAME_MESH: 'true' })
  expect(mistakes).toEqual([
    expect.stringMatching(/^--new-mesh is for the first start/),
    expect.stringMatching(/^FLAGS_RENAME_MESH is for one start/),
  ])
  expect(readConfig([], { FLAGS_NEW_MESH: 'false' }).mistakes).toEqual([])
})
