import { createMeshToAsk } from '../cli/mesh-to-ask.ts'

/** Starts a node for the programs of earlier releases. */
export async function startNode() {
  const { run, env, urls } = await createMeshToAsk()
  const url = urls[0] as string
  const apiKey = env.FLAGS_API_KEY as string
  async function call(method: string, path: string, body?: unknown, headers: Record<string, string> = {}) {
    const response = await fetch(url + path, {
      method,
      headers: { 'x-api-key': apiKey, 'content-type': 'application/json', ...headers },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    })
    const text = await response.text()
    return { status: response.status, headers: response.headers, json: text === '' ? undefined : JSON.parse(text) }
  }
  return { run, url, apiKey, call }
}
