interface Reply {
  readonly key?: string
  readonly id?: string
  readonly secret?: string
  readonly value?: unknown
  readonly versions?: readonly { readonly version: string }[]
  readonly stops?: readonly object[]
}

/** Sends a request, by default as the administrator. Throws if the node rejects it. */
export type Send = (method: string, path: string, body?: unknown, key?: string) => Promise<Reply>

export function createSend(url: string, admin: string): Send {
  return async (method, path, body, key = admin) => {
    const response = await fetch(url + path, {
      method,
      headers: { 'x-api-key': key, ...(body !== undefined && { 'content-type': 'application/json' }) },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    })
    const text = await response.text()
    if (!response.ok) throw new Error(`${method} ${path} returned ${response.status}: ${text}`)
    return text === '' ? {} : JSON.parse(text)
  }
}
