import { mkdtempSync, rmSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { vi } from 'vitest'
import { rulesRetention } from '../../src/catalog/audit-log/rules-retention.ts'
import { runCli } from '../../src/cli/cli.ts'
import { secrets } from '../../src/node/crypto.ts'
import { recordingTerminal } from '../cli/recording-terminal.ts'
import { adminKey } from '../http/access-keys.ts'
import { sessionsOf, signIn, signInMeshKeyring } from '../http/signed-in.ts'
import { createNewTestbed, type Testbed } from '../http/testbed.ts'
import { authorName, type Caller } from '../support/generators/callers.ts'
import { createDriver, type Driver, type Outcome } from '../support/generators/driver.ts'
import type { Request } from '../support/generators/steps.ts'
import { type Place, type State, stateOf } from './state.ts'

/** A node in this process with a clock that only the test moves, and what the test remembers about it. */
export interface World {
  readonly bed: Testbed
  readonly url: string
  readonly folder: string
  readonly driver: Driver
  /** The states after earlier steps, oldest first. */
  readonly past: State[]
  /** The flags that an emergency holds off, by `placeOf`. */
  readonly held: Map<string, Place>
  /** The flags whose percentages an emergency has stopped, by `placeOf`. */
  readonly heldPercentages: Set<string>
  /** Returns the current flags, evaluated at a time. Default: now. */
  observe(atMs?: number): State
  /** Sends a request, by default as the owner. */
  send(line: string, details?: Partial<Pick<Request, 'query' | 'body' | 'caller'>>): Promise<Outcome>
  /** Updates former keys and the registers of stops, as a node does a second after a write. */
  settle(): Promise<void>
  /** Moves the clock, and removes the entries of the audit log that expire. */
  wait(ms: number): void
  close(): Promise<void>
}

/** The author of the writes of `settle`. */
export const settler = { id: 'stop', name: 'stop', from: 'test' }

const startMs = Date.UTC(2031, 2, 3, 10)
const retention = rulesRetention({ sha256: secrets.sha256 })

/** Starts an empty node. Replaces `Date` until `close`. */
export async function createWorld(deps: Parameters<typeof createNewTestbed>[1] = {}): Promise<World> {
  vi.setSystemTime(startMs)
  const settings = { adminKey, signIn, meshKeyring: signInMeshKeyring, rateLimitPerMinute: 0 }
  const bed = await createNewTestbed(settings, deps, () => undefined)
  await bed.app.listen({ host: '127.0.0.1', port: 0 })
  const url = `http://127.0.0.1:${(bed.app.server.address() as AddressInfo).port}`
  const folder = mkdtempSync(join(tmpdir(), 'flags-product-'))
  const session = sessionsOf(bed.catalog)
  const sessionOf = (name: Caller) => session(authorName(name))
  const driver = createDriver({ url, adminKey, folder, startMs, runCommand, sessionOf, fetch: injector(bed) })

  const world: World = {
    bed,
    url,
    folder,
    driver,
    past: [],
    held: new Map(),
    heldPercentages: new Set(),
    observe: (atMs = Date.now()) => stateOf(bed.catalog.ruleset, atMs),
    send(line, details) {
      const [method, path] = line.split(' ') as [Request['method'], string]
      return driver.run({ caller: 'owner', method, path, ...details })
    },
    async settle() {
      const { ruleset, stopSettler } = bed.catalog
      for (const { namespace, key } of ruleset.namespaces().flatMap((name) => ruleset.flags(name)))
        if (stopSettler.isDue(namespace, key)) await stopSettler.settle(namespace, key, settler)
    },
    wait(ms) {
      vi.setSystemTime(Date.now() + ms)
      const expired = bed.replica.forgetExpired(retention, Date.now())
      if (expired.length === 0) return
      bed.catalog.onForgotten(expired)
    },
    async close() {
      bed.app.server.closeAllConnections()
      await bed.app.close()
      rmSync(folder, { recursive: true })
      vi.useRealTimers()
    },
  }
  await world.send('POST /grants', { body: { claim: 'groups', value: 'staff', role: 'write' } })
  return world
}

async function runCommand(argv: readonly string[], env: Readonly<Record<string, string>>) {
  const { terminal, output } = recordingTerminal()
  return { code: await runCli(argv, env, async () => undefined, terminal), ...output }
}

/** Returns a `fetch` without a socket, which takes a third of the time. Commands and clients use the port. */
function injector({ app }: Testbed) {
  return async (url: string, { method, headers, body }: RequestInit): Promise<Response> => {
    const request = {
      method: method as 'GET',
      url,
      headers: headers as Record<string, string>,
      payload: body as string,
    }
    const { statusCode: status, body: text, headers: received } = await app.inject(request)
    return new Response(text || null, { status, headers: received as Record<string, string> })
  }
}
