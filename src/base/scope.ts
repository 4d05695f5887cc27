/** The flags that a client means. */
export interface Scope {
  readonly namespace: string
  readonly environment: string
}
