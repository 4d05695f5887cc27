import { setTimeout as delay } from 'node:timers/promises'
import type { Command } from 'commander'
import { clusterNow } from '../../base/cluster-clock.ts'
import { EventParser } from '../../base/event-stream.ts'
import { parseJson } from '../../base/json/parse-json.ts'
import { printable } from '../../base/text/printable.ts'
import { CommandError, RejectedError } from '../command-error.ts'
import { buildApiPath } from '../connection/api-client.ts'
import { addConnectionOptions, type Session, type Start } from '../connection/session.ts'

/** A frame of `/stream`: maps keys to versions, or to null after a deletion. */
interface Change {
  readonly root: string
  readonly flags: Readonly<Record<string, string | null>>
  readonly segments: Readonly<Record<string, string | null>>
}

interface Version {
  readonly at: string
  readonly actor: { readonly name: string }
  readonly node: string
  readonly change: string
  readonly reason?: string
}

/** For larger changes, such as imports, only the keys are shown, without authors. */
const authorsMax = 10
const reconnectMs = 1_000

/** `watch`: prints changes until Ctrl-C. */
export function addWatchCommand(program: Command, start: Start): void {
  const command = program.command('watch').description('print flag and segment changes as they happen')
  addConnectionOptions(command, 'namespace').action(
    start(async (session) => {
      let last = ''
      for (;;) {
        await follow(session, last, (root) => {
          last = root
        })
        session.terminal.err(`${session.api.url} ended the stream. Reconnecting.\n`)
        await delay(reconnectMs)
      }
    }),
  )
}

/**
 * Follows one connection until it ends. Throws if a node rejects the request, or if none can be reached at the start.
 */
async function follow(session: Session, last: string, heard: (root: string) => void): Promise<void> {
  const { api, namespace, terminal } = session
  const headers = last === '' ? {} : { lastEventId: last }
  let response: Response
  try {
    response = await api.open({ method: 'GET', path: '/stream', query: { namespace }, ...headers })
  } catch (error) {
    if (last === '' || error instanceof RejectedError || !(error instanceof CommandError)) throw error
    return
  }
  if (last === '') terminal.err(`Watching ${api.url}. Press Ctrl-C to stop.\n`)
  const decoder = new TextDecoder()
  const parser = new EventParser()
  try {
    for await (const chunk of response.body ?? []) {
      for (const { event, id, data = '' } of parser.feed(decoder.decode(chunk, { stream: true }))) {
        if (id) heard(id)
        if (event === 'change') await tell(session, parseJson(data) as Change)
        else if (event === 'resync') terminal.err('Some changes are missing. See flags-mesh audit.\n')
      }
    }
  } catch (error) {
    if (error instanceof CommandError) throw error
  }
}

async function tell(session: Session, { flags, segments, root }: Change): Promise<void> {
  const changed = [...named('flag', flags), ...named('segment', segments)]
  const lines = await Promise.all(
    changed.map(async ({ kind, key, version }) => {
      const change = changed.length > authorsMax ? undefined : await newest(session, kind, key)
      return { kind, key, version, ...change }
    }),
  )
  await session.print({ root, changes: lines }, () => lines.map(formatLine).join(''))
}

function named(kind: 'flag' | 'segment', versions: Change['flags']) {
  return Object.entries(versions).map(([key, version]) => ({ kind, key, version }))
}

/** Returns the author of the newest change, or undefined if the history is not available. */
async function newest({ api, namespace }: Session, kind: string, key: string): Promise<Version | undefined> {
  const path = buildApiPath(`${kind}s`, key, 'history')
  try {
    const response = await api.request({ method: 'GET', path, query: { namespace, limit: '1' } })
    return (response as { versions: readonly Version[] }).versions[0]
  } catch {
    return undefined
  }
}

type Line = Partial<Version> & { readonly kind: string; readonly key: string; readonly version: string | null }

function formatLine({ kind, key, version, at, actor, change, reason }: Line): string {
  const time = new Date(at ?? clusterNow()).toLocaleTimeString('en-GB')
  const what = change ?? (version === null ? 'deleted' : 'changed')
  return `${time}  ${kind} ${key} ${what}${actor ? ` by ${actor.name}` : ''}${reason ? `: ${printable(reason)}` : ''}\n`
}
