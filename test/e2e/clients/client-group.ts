import { expect, onTestFinished } from 'vitest'
import { type ClientService, contractLanguages, type ServiceOptions, startService } from './client-service.ts'

type Act = (service: ClientService) => unknown

/** One service for each client. They share the nodes and the waits of a scenario. */
export class ClientGroup {
  readonly services: readonly ClientService[]

  constructor(services: readonly ClientService[]) {
    this.services = services
  }

  static async start(options: ServiceOptions, languages = contractLanguages): Promise<ClientGroup> {
    const start = (language: string) =>
      startService(language, { ...options, cache: options.cache && `${options.cache}.${language}` }, onTestFinished)
    return new ClientGroup(await Promise.all(languages.map(start)))
  }

  get clients(): number {
    return this.services.reduce((sum, { clients }) => sum + clients, 0)
  }

  /** Resolves with the results by language, so that a failure names the client. */
  async each(act: Act): Promise<Record<string, unknown>> {
    return Object.fromEntries(await Promise.all(this.services.map(async (one) => [one.language, await act(one)])))
  }

  async expectNow(act: Act, expected: unknown): Promise<void> {
    expect(await this.each(act)).toMatchObject(await this.each(() => expected))
  }

  async expectSoon(act: Act, expected: unknown): Promise<void> {
    await expect.poll(() => this.each(act), { interval: 200 }).toMatchObject(await this.each(() => expected))
  }
}
