import type { Option } from 'commander'
import type { DocumentFormat } from '../../base/document-formats.ts'
import { CommandError } from '../command-error.ts'
import type { Session } from './session.ts'

/** A document in a format that `/import` accepts. */
export interface Document {
  readonly content: string
  readonly contentType: string
}

/** A vendor's server that `import --from` can read. `Options` holds the values of its own command-line options. */
export interface ImportSource<Options extends object = object> {
  /** The value of `--from` that selects it. The source without a name receives all other values, which are URLs. */
  readonly name?: string
  /** Its parts of the descriptions of `--from` and `--token`. */
  readonly help: { readonly from: string; readonly token: string }
  /** The environment variable that replaces `--token`. */
  readonly tokenVariable: string
  /** The format of its documents. By default, the node detects it. */
  readonly format?: DocumentFormat
  /** True if a dry run lists the invalid parts together with the others, even without `--skip-invalid`. */
  readonly previewsInvalid?: boolean
  /** Returns the options that it adds to `import`. */
  options?(): readonly Option[]
  /** Runs for imports from elsewhere. Throws UsageError if one of its options is set. */
  rejectOptions?(options: Options): void
  /** Throws UsageError or CommandError. */
  fetch(
    options: Options & { readonly from: string; readonly token: string | undefined },
    session: Session,
  ): Promise<Document>
}

/** Sends a request to another server. Throws CommandError without a response. Messages never contain the token. */
export async function requestFrom(url: string, token: string, options: RequestInit = {}): Promise<Response> {
  // `fetch` quotes invalid header values in its error.
  if (!/^[\x21-\x7e]*$/.test(token))
    throw new CommandError('The token contains spaces or other invalid characters. Nothing was imported.')
  try {
    return await fetch(url, { ...options, headers: { ...options.headers, authorization: token } })
  } catch (error) {
    const { message, cause } = error as Error
    const why = cause instanceof Error && cause.message !== '' ? cause.message : message
    throw new CommandError(`${url} does not respond (${why}). Nothing was imported.`)
  }
}
