import { setTimeout as delay } from 'node:timers/promises'
import { type Random, randomFraction, sample } from '../../src/base/random.ts'
import { ask } from '../../test/support/cluster/api.ts'
import type { Cluster, Life } from './cluster.ts'

/** The mean interval between two flags. */
const gapMs = 200
const flagCount = 50
const scope = 'namespace=switches'

const fileOf = (key: string) => ({ key, enabled: true })

/**
 * Turns a flag on at one node and off at another one, and then imports a file in which it is on at a third. The flag
 * must end up off, also if these nodes have not seen the writes of the others.
 */
export class Switches {
  readonly #cluster: Cluster
  readonly #random: Random
  /** Flags that this strike has not used. */
  #unused: string[] = []
  /** Flags with an acknowledged switch-off. */
  #stopped: string[] = []
  #underWay: Life | null = null
  #isSwitching = false
  #isOver = false

  constructor(cluster: Cluster, random: Random) {
    this.#cluster = cluster
    this.#random = random
  }

  /** Creates the flags. Call `resume` when all nodes have them. */
  async start(): Promise<void> {
    const flags = keys().map((key) => ({ key }))
    const life = this.#cluster.serving(this.#cluster.nodes[0] as number) as Life
    await ask(life.process, 'POST', `/import?format=flags&${scope}`, { flags })
    void this.#run()
  }

  /** Pauses until `resume`. Resolves when no running node has a request. */
  async rest(): Promise<void> {
    this.#isSwitching = false
    while (this.#underWay !== null && this.#cluster.serving(this.#underWay.node) === this.#underWay) await delay(5)
  }

  resume(): void {
    this.#unused = keys()
    this.#stopped = []
    this.#isSwitching = true
  }

  stop(): void {
    this.#isOver = true
  }

  /** Returns the number of switch-offs since `resume`, and the flags among them that are on. The nodes must agree. */
  async check(): Promise<{ readonly acknowledged: number; readonly lost: readonly string[] }> {
    const life = this.#cluster.serving(this.#cluster.nodes[0] as number) as Life
    const response = await ask(life.process, 'GET', `/export?${scope}`)
    if (response?.status !== 200) throw new Error(`node ${life.node} does not export`)
    const flags = response.body.flags as readonly { readonly key: string; readonly enabled: boolean }[]
    const lost = flags.filter(({ key, enabled }) => enabled && this.#stopped.includes(key)).map(({ key }) => key)
    return { acknowledged: this.#stopped.length, lost }
  }

  async #run(): Promise<void> {
    while (!this.#isOver) {
      const key = this.#isSwitching ? this.#unused.pop() : undefined
      if (key !== undefined) await this.#switch(key)
      await delay(2 * gapMs * randomFraction(this.#random))
    }
  }

  async #switch(key: string): Promise<void> {
    // A request without a response could take effect after the switch-off, and may then end it.
    if (!(await this.#send('PATCH', `/flags/${key}?${scope}`, { enabled: true }))) return
    if (!(await this.#send('PATCH', `/flags/${key}?${scope}&hold=true`, { enabled: false }))) return
    this.#stopped.push(key)
    await this.#send('POST', `/import?format=flags&${scope}`, { flags: [fileOf(key)] })
  }

  /** Returns true if a random node has acknowledged the write. */
  async #send(method: string, path: string, body: object): Promise<boolean> {
    const [node = 0] = sample(this.#random, this.#cluster.nodes, 1)
    const life = this.#isSwitching ? this.#cluster.serving(node) : null
    if (life === null) return false
    this.#underWay = life
    const response = await ask(life.process, method, path, body)
    this.#underWay = null
    return response?.status === 200
  }
}

function keys(): string[] {
  return Array.from({ length: flagCount }, (_, index) => `switch-${index}`)
}
