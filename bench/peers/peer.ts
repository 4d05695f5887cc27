import type { subjects } from '../support/questions.ts'
import type { Question } from '../support/wrk.ts'

/** The subject of a request. */
export type Subject = (typeof subjects)[number]

/** The number of flags in a response. */
export const answered = { single: 1, bulk5: 5, bulk350: 350 } as const
export type Asked = keyof typeof answered

/**
 * Another feature-flag server: how to start it with the flags of the node, its requests, and the parser of its
 * responses.
 */
export interface Peer {
  /** Its name on the PATH. */
  readonly command: string
  /** Arguments that print its version. Some builds do not support them. */
  readonly versionArgs: readonly string[]
  /** How its work differs from that of a node. */
  readonly unequal: string
  /** Writes the flags and settings of the server into the folder. Returns its arguments. */
  prepare(asked: Asked, folder: string, port: number): Promise<readonly string[]>
  question(asked: Asked, subjects: readonly Subject[]): Question
  /** Returns the value of each flag in a response. */
  valuesOf(response: unknown): readonly unknown[]
}
