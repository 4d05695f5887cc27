import { setTimeout as delay } from 'node:timers/promises'
import type { Service } from './service.ts'

/** Degrades the service. It calls `observe` once the fault is in place, and repairs the nodes afterwards. */
type Fault = (service: Service, observe: () => Promise<void>) => Promise<void>

export const faults = {
  none: (_service, observe) => observe(),

  async pause(service, observe) {
    const observed = observe()
    process.kill(service.node(2).pid, 'SIGSTOP')
    await delay(5_000)
    process.kill(service.node(2).pid, 'SIGCONT')
    await observed
  },

  partition(service, observe) {
    service.network.partition([service.host(0), service.host(1)], [service.host(2)])
    return observe()
  },

  'broken-link'(service, observe) {
    service.network.partition([service.host(0)], [service.host(2)])
    return observe()
  },

  'slow-disk'(service, observe) {
    const repair = service.slowDisk(2, 4_000)
    return observe().finally(repair)
  },

  'no-tcp'(service, observe) {
    service.network.blockTcp([service.host(2)])
    return observe()
  },

  async 'two-empty'(service, observe) {
    for (const index of [1, 2]) {
      await service.node(index).end('SIGTERM')
      service.wipe(index)
    }
    service.network.partition([service.host(0)], [service.host(1), service.host(2)])
    await Promise.all([1, 2].map((index) => service.startNode(index, 'listening')))
    await observe()
  },

  async 'rolling-restart'(service, observe) {
    const observed = observe()
    for (const index of [0, 1, 2]) {
      await service.node(index).end('SIGTERM')
      await service.startNode(index)
    }
    await observed
  },
} as const satisfies Record<string, Fault>

export type FaultName = keyof typeof faults
