import { CommandError } from '../command-error.ts'

/** A document in a format that `/import` accepts. */
export interface Document {
  readonly content: string
  readonly contentType: string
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
