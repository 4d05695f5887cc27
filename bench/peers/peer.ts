import { type CompanyFlag, fiveFlags, flags, oneFlag, users } from '../support/company.ts'
import type { Question } from '../support/wrk.ts'

/** The flags in a response. */
export const answered = { single: [oneFlag], bulk5: fiveFlags, bulk350: flags } as const
export type Asked = keyof typeof answered

/** The format of requests and responses. Request `i` is that of user `i`. */
export interface Protocol {
  question(asked: Asked): Question
  /** Returns the value of each flag in a response, by key. */
  valuesOf(response: unknown): ReadonlyMap<string, unknown>
}

/** Another feature-flag server: how to start it with the flags of the node, and its protocol. */
export interface Peer extends Protocol {
  /** Its name on the PATH. */
  readonly command: string
  /** Arguments that print its version. Some builds do not support them. */
  readonly versionArgs: readonly string[]
  /** How its work differs from that of a node. */
  readonly unequal: string
  /** False if it receives the flags without their prerequisites. */
  readonly hasPrerequisites: boolean
  /** Returns these flags in the format of the server. */
  documentOf(flags: readonly CompanyFlag[]): object
  /** Writes the flags and settings of the server into the folder. Returns its arguments. */
  prepare(asked: Asked, folder: string, port: number): Promise<readonly string[]>
}

/** Returns the flags of a server with OFREP. A request for one flag selects it from all. */
export function storedFor(asked: Asked): readonly CompanyFlag[] {
  return asked === 'single' ? flags : answered[asked]
}

export const ofrep: Protocol = {
  question(asked) {
    const path = `/ofrep/v1/evaluate/flags${asked === 'single' ? `/${oneFlag.key}` : ''}`
    return { method: 'POST', requests: users.map((context) => ({ path, body: JSON.stringify({ context }) })) }
  },
  valuesOf(response) {
    type Result = { readonly key: string; readonly value: unknown }
    const { flags = [response as Result] } = response as { readonly flags?: readonly Result[] }
    return new Map(flags.map(({ key, value }) => [key, value]))
  },
}
