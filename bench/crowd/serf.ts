import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { freeTcpPort } from '../../scripts/cluster/free-ports.ts'
import { type Crowd, createCrowd, type LoggedEvent } from './crowd.ts'

/** Returns the path of the program, or undefined if it is not installed. */
export function findSerf(): string | undefined {
  const folders = (process.env.PATH ?? '').split(delimiter)
  return process.env.SERF ?? folders.map((folder) => join(folder, 'serf')).find((path) => existsSync(path))
}

/** Returns agents of Serf with its default profile. They join the first one. */
export async function serfCrowd(program: string, count: number): Promise<Crowd> {
  const port = await freeTcpPort()
  const addressOf = (index: number) => `127.1.${index >> 7}.${1 + (index & 127)}`
  function start(index: number) {
    const own = [`-node=agent-${index}`, `-bind=${addressOf(index)}:${port}`, `-rpc-addr=${addressOf(index)}:0`]
    const joining = index === 0 ? [] : [`-retry-join=${addressOf(0)}:${port}`, '-retry-interval=1s']
    return spawn(program, ['agent', ...own, ...joining], { stdio: ['ignore', 'pipe', 'pipe'] })
  }
  return createCrowd({ name: 'Serf', count, spawn: start, parse })
}

function parse(line: string, index: number): LoggedEvent | undefined {
  const [, event, member] = /serf: EventMember(Join|Failed): (\S+)/.exec(line) ?? []
  if (member === undefined) return undefined
  if (member === `agent-${index}`) return { type: 'started' }
  return { type: event === 'Join' ? 'up' : 'down', member }
}
