/** The result of an evaluation. */
export interface Outcome {
  /** The index of the node. */
  readonly node: number
  /** The reason of the failure, or null. */
  readonly failure: string | null
  /** The age of the oldest acknowledged write that is missing in the response, or 0 if none is overdue. */
  readonly behindMs: number
  readonly tookMs: number
}

/** The effects of one strike, until the next one, on nodes that it did not hit. */
export class Impact {
  readonly fault: string
  readonly fromWallMs: number
  readonly affected = new Set<number>()
  readonly failures: string[] = []
  /** Evaluations that showed a part of an import. */
  readonly mixtures: string[] = []
  evaluations = 0
  older = 0
  behindMsMax = 0
  slowestMs = 0
  /** Milliseconds from the end of the fault until all roots were equal, or null if that took too long. */
  rootsEqualMs: number | null = null
  /** The part of `rootsEqualMs` that processes needed to start. */
  startingMs = 0
  acknowledged = 0
  lost: readonly string[] = []
  /** `lost` has the keys of flags that are on. */
  switchOffs: { readonly acknowledged: number; readonly lost: readonly string[] } = { acknowledged: 0, lost: [] }
  declaredDead = 0

  constructor(fault: string, fromWallMs: number) {
    this.fault = fault
    this.fromWallMs = fromWallMs
  }

  add({ node, failure, behindMs, tookMs }: Outcome): void {
    this.evaluations++
    this.slowestMs = Math.max(this.slowestMs, tookMs)
    if (failure !== null) this.failures.push(`node ${node}: ${failure}`)
    if (behindMs > 0) this.older++
    this.behindMsMax = Math.max(this.behindMsMax, behindMs)
    if (failure !== null || behindMs > 0) this.affected.add(node)
  }
}
