import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freeTcpPort } from '../../scripts/cluster/free-ports.ts'
import { until } from '../../test/support/cluster/until.ts'
import { type Side, startOnNodeCore } from './sides.ts'
import { onCore, type Question } from './wrk.ts'

/**
 * Starts servers that send this body for every request: bare `node:net`, and nginx if it is on the PATH. They show how
 * much time the network needs.
 */
export async function startFixed(
  folder: string,
  body: Buffer,
  { requests: [first] }: Question,
): Promise<(Side & { readonly child: ChildProcess })[]> {
  const path = first?.path.split('?', 1)[0] ?? '/'
  const file = join(folder, path)
  mkdirSync(join(file, '..'), { recursive: true })
  writeFileSync(file, body)
  const sockets = await startOnNodeCore('bare node:net', ['bare-socket-server.ts', file])
  return spawnSync('which', ['nginx']).status === 0 ? [sockets, await startNginx(folder, path)] : [sockets]
}

async function startNginx(folder: string, path: string): Promise<Side & { readonly child: ChildProcess }> {
  const port = await freeTcpPort()
  const config = join(folder, 'nginx.conf')
  // nginx rejects POST for files with 405. The second line sends the file instead.
  const server = `listen 127.0.0.1:${port}; root ${folder}; default_type application/json;
    error_page 405 =200 $uri;`
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${folder};`)
  writeFileSync(
    config,
    `daemon off; master_process off; worker_processes 1; pid ${folder}/nginx.pid; error_log stderr crit;
    events { worker_connections 1024; }
    http { access_log off; keepalive_requests 1000000000; ${temporary.join(' ')} server { ${server} } }`,
  )
  const [command = 'nginx', ...rest] = [...onCore(0), 'nginx', '-e', 'stderr', '-p', folder, '-c', config]
  const child = spawn(command, rest, { stdio: ['ignore', 'ignore', 'inherit'] })
  const origin = `http://127.0.0.1:${port}`
  await until('nginx answers', () => fetch(origin + path, { method: 'POST' }).catch(() => null), 20_000)
  return { name: 'nginx with a file', origin, pid: child.pid as number, child }
}
