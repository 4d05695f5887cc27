import { FlagsError, type InputIssue } from '../base/errors.ts'
import { printable } from '../base/text/printable.ts'
import { UsageError } from '../config/option-parser.ts'

/** A command failed. The message says what to do next. */
export class CommandError extends Error {
  readonly exitCode: number

  constructor(message: string, exitCode = 1) {
    super(message)
    this.exitCode = exitCode
  }
}

/** A node rejected a request. The message gives the reason and lists each issue in the input. */
export class RejectedError extends CommandError {
  readonly status: number
  readonly faults: readonly InputIssue[]
  readonly detail: string
  /** The stable code of the error, such as `VERSION_MISMATCH`. */
  readonly code: string | undefined
  /** The missing flag, for `FLAG_NOT_FOUND`. */
  readonly flagKey: string | undefined

  constructor(status: number, detail: string, issues: readonly InputIssue[], code?: string, flagKey?: string) {
    // The detail of a single fault contains it.
    const others = issues.filter(({ path, message }) => !(detail.includes(path) && detail.includes(message)))
    super([detail, ...others.map(({ path, message }) => `  ${path}: ${message}`)].map(printable).join('\n'))
    this.status = status
    this.faults = issues
    this.detail = detail
    this.code = code
    this.flagKey = flagKey
  }

  /** True if the node does not know this query parameter. It has then done nothing. */
  rejectsParameter(name: string): boolean {
    return (
      this.status === 400 &&
      this.faults.some(({ path, message }) => /^query/.test(path) && `${path} ${message}`.includes(name))
    )
  }

  /** Returns the same error with other faults. */
  with(issues: readonly InputIssue[]): RejectedError {
    return new RejectedError(this.status, this.detail, issues, this.code)
  }
}
/** Formats an error for the user. Unexpected errors keep their stack trace. */
export function explainError(error: unknown): string {
  if (error instanceof CommandError || error instanceof UsageError || error instanceof FlagsError)
    return error.message.split('\n').map(printable).join('\n')
  if (!(error instanceof Error)) return String(error)
  // The user has ended a question with Ctrl-C or Ctrl-D.
  if (error.name === 'AbortError') return 'Nothing was changed.'
  const { code, port, address } = error as NodeJS.ErrnoException & { port?: number; address?: string }
  if (code === 'EADDRINUSE') return `${address}:${port} is in use. Stop the other program, or choose another port.`
  if (code === 'EADDRNOTAVAIL') return `This machine has no address ${address}. Choose another --host.`
  if (code === 'EACCES' && port !== undefined) return `Port ${port} needs privileges. Choose a --port of 1024 or more.`
  return error.stack ?? error.message
}
