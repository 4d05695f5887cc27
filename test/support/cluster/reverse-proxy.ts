import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freeTcpPort } from '../../../scripts/cluster/free-ports.ts'
import { until } from './until.ts'

/** What a proxy needs besides the configuration of the documentation, to run from a folder and on loopback only. */
interface Setup {
  /** The heading in docs/reference/proxies.md. */
  readonly heading: string
  readonly prefix?: string
  file(documented: string, place: Place): string
  command(file: string, place: Place): readonly string[]
}

interface Place {
  readonly directory: string
  readonly port: number
  /** A second port of nginx, which has nothing but its defaults. */
  readonly plainPort: number
}

/** The addresses of another proxy in front of this one. */
export const cdnNetwork = '127.0.2.0/24'

const page = readFileSync(join(import.meta.dirname, '../../../docs/reference/proxies.md'), 'utf8')

const nginx: Setup = {
  heading: 'nginx',
  file: (documented, { directory, plainPort }) => `
    daemon off;
    pid ${directory}/pid;
    ${documentedBelow('Connection limit')}
    http {
      access_log off;
      ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${directory}/${name};`).join('\n')}
      ${documented}
      server {
        listen 127.0.0.1:${plainPort};
        location / { proxy_pass http://flags; }
      }
    }`,
  command: (file) => ['nginx', '-e', 'stderr', '-c', file],
}

const setups: Readonly<Record<string, Setup>> = {
  nginx,
  'nginx-prefix': { ...nginx, heading: 'nginx below a prefix', prefix: '/tools/flags' },
  haproxy: {
    heading: 'HAProxy',
    // Only root can switch users.
    file: (documented) => documented.replace(/^ {2}(user|group) .*\n/gm, ''),
    command: (file) => ['haproxy', '-db', '-f', file],
  },
  caddy: {
    heading: 'Caddy',
    file: (documented) => {
      const site = documented.replace(/reverse_proxy .*/, `$&\n${settingForCdn('Caddy')}`)
      return `{\nadmin off\nauto_https off\ndefault_bind 127.0.0.1\n}\n${site}`
    },
    command: (file) => ['caddy', 'run', '--adapter', 'caddyfile', '--config', file],
  },
  traefik: {
    heading: 'Traefik',
    file: (documented) => documented,
    command: (file, { port }) => [
      'traefik',
      `--providers.file.filename=${file}`,
      `--entrypoints.web.address=127.0.0.1:${port}`,
      settingForCdn('Traefik'),
      '--global.checknewversion=false',
      '--global.sendanonymoususage=false',
    ],
  },
}

/** A real proxy with the configuration of the documentation. */
export interface ReverseProxy {
  readonly url: string
  /** The URL of nginx with its defaults, which buffer responses. Other proxies have only `url`. */
  readonly plainUrl: string
  /** Resolves when a node answers through the proxy. */
  start(): Promise<void>
  stop(): Promise<void>
}

export async function createProxy(
  name: string,
  nodeAddresses: readonly string[],
  directory: string,
  host = '127.0.0.1',
): Promise<ReverseProxy> {
  const setup = setups[name]
  if (!setup) throw new Error(`There is no proxy ${name}. Choose one of ${Object.keys(setups).join(', ')}.`)
  const place = { directory, port: await freeTcpPort(), plainPort: await freeTcpPort() }
  const documented = documentedBelow(setup.heading)
    .replace('10.0.0.5:80', `${host}:${place.port}`)
    // Repeat the third node's `server` lines for any further nodes.
    .replace(/^ +server .*10\.0\.1\.3:.*\n/gm, (line) =>
      nodeAddresses
        .slice(2)
        .map((address, index) => line.replace('server c', `$&${index}`).replace('10.0.1.3:8080', address))
        .join(''),
    )
    .replace(/10\.0\.1\.(\d):8080/g, (_, number) => nodeAddresses[number - 1] as string)
  if (/\b10\.\d+\.\d+\.\d+/.test(documented))
    throw new Error(`The configuration of ${name} still has an example address.`)
  // Traefik reads the format from the extension.
  const file = join(directory, 'proxy.yaml')
  writeFileSync(file, setup.file(documented, place))
  // The workers of nginx run as another user.
  chmodSync(directory, 0o755)
  const url = `http://${host}:${place.port}${setup.prefix ?? ''}`
  let stop = async () => {}
  return {
    url,
    plainUrl: name.startsWith('nginx') ? `http://127.0.0.1:${place.plainPort}` : url,
    stop: () => stop(),
    async start() {
      const [program = '', ...args] = setup.command(file, place)
      const env = { PATH: `${process.env.PATH}:/usr/sbin`, HOME: directory }
      const child = spawn(program, args, { env, stdio: ['ignore', 'ignore', 'pipe'] })
      let errors = ''
      child.stderr.on('data', (text) => {
        errors += text
      })
      await once(child, 'spawn')
      const exited = once(child, 'exit')
      stop = async () => {
        child.kill('SIGTERM')
        await exited
      }
      await until(`${name} answers`, async () => {
        if (child.exitCode !== null) throw new Error(`${name} ended: ${errors}`)
        const response = await fetch(`${url}/health/ready`).catch(() => undefined)
        return response?.ok || null
      })
    },
  }
}

function documentedBelow(heading: string): string {
  const [, block] = /^```\w+\n(.*?)^```$/ms.exec(page.split(`## ${heading}\n`)[1] ?? '') ?? []
  if (block === undefined) throw new Error(`docs/reference/proxies.md has no configuration below "${heading}".`)
  return block
}

function settingForCdn(proxy: string): string {
  const setting = page.split(`\n| ${proxy} | `)[1]?.split('`')[1]
  if (!setting) throw new Error(`docs/reference/proxies.md has no setting of ${proxy} for a CDN.`)
  return setting.replace('192.0.2.0/24', cdnNetwork)
}
