/** The namespace and environment that a client asks for. */
export interface Scope {
  readonly namespace: string
  readonly environment: string
}
