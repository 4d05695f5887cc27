import { setTimeout as delay } from 'node:timers/promises'
import { ask } from '../../support/cluster/api.ts'
import { until } from '../../support/cluster/until.ts'
import type { Company } from './company.ts'
import type { Service } from './services.ts'

/** Enough users that each step of a rollout changes the value of one. */
const users = Array.from({ length: 8 }, (_, i) => `customer-${i}`)
const lookEveryMs = 200
/** Time that a busy machine can add to the interval of a service. */
export const slackMs = 5_000

/** Compares the values of all services with those of a node, continuously. */
export class ValueWatch {
  readonly #company: Company
  readonly #services: readonly Service[]
  readonly #wrongSinceMs = new Map<Service, number>()
  /** Services that have had a wrong value for too long. */
  readonly #late = new Set<Service>()
  /** The start of the last complete comparison. */
  #comparedMs = 0
  #isStopped = false
  readonly #running: Promise<void>

  constructor(company: Company, services: readonly Service[]) {
    this.#company = company
    this.#services = services
    this.#running = this.#run()
  }

  /**
   * Waits until each service has the current values or has exceeded its interval. Returns those that have exceeded it
   * since the last call.
   */
  async late(): Promise<string[]> {
    const askedMs = performance.now()
    await until('the services have the values of the nodes', async () => {
      const isDecided = [...this.#wrongSinceMs.keys()].every((service) => this.#late.has(service))
      return (this.#comparedMs > askedMs && isDecided) || null
    })
    const names = [...this.#late].map(({ name }) => name)
    this.#late.clear()
    return names
  }

  stop(): Promise<void> {
    this.#isStopped = true
    return this.#running
  }

  async #run(): Promise<void> {
    for (; !this.#isStopped; await delay(lookEveryMs)) {
      const startMs = performance.now()
      const values = await this.#valuesOfNode()
      if (!values) continue
      for (const service of this.#services) {
        let isRight = true
        for (const flag of service.flags)
          for (const user of users) isRight &&= (await service.isOn(flag, user)) === values.has(`${flag} ${user}`)
        const sinceMs = this.#wrongSinceMs.get(service) ?? startMs
        if (isRight) this.#wrongSinceMs.delete(service)
        else this.#wrongSinceMs.set(service, sinceMs)
        if (!isRight && startMs - sinceMs > service.intervalMs + slackMs) this.#late.add(service)
      }
      this.#comparedMs = startMs
    }
  }

  /** Returns the flags that are on, each with its user. Returns undefined if the node has just ended. */
  async #valuesOfNode(): Promise<Set<string> | undefined> {
    const [node] = this.#company.running()
    const values = new Set<string>()
    for (const user of users) {
      const path = '/ofrep/v1/evaluate/flags?environment=production'
      const response =
        node && (await ask(node, 'POST', path, { context: { targetingKey: user } }, this.#company.adminKey))
      if (response?.status !== 200) return undefined
      for (const { key, value } of response.body.flags as { key: string; value: unknown }[])
        if (value === true) values.add(`${key} ${user}`)
    }
    return values
  }
}
