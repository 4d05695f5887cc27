import { hash } from 'node:crypto'
import { nodeTime } from '../../base/node-time.ts'
import { yieldEvery } from '../../base/pauses/yield-every.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import type { Usage } from '../usage/model/usage.ts'
import { ActiveComparisons, type ComparedRollout } from './model/active-comparisons.ts'
import { findMissingData, findServices, type MissingData } from './model/missing-data.ts'
import type { OutcomeTracker } from './model/outcome-tracker.ts'

/** Milliseconds for which the result for all flags is valid, because it reads all counters. */
const validMs = 10_000

/** Finds experiments, guards and bandits that lack data. */
export interface ComparisonData {
  missing(): Promise<readonly MissingData[]>
  findMissing(flag: Flag, environment: string): Promise<readonly MissingData[]>
  findServices(compared: readonly ComparedRollout[]): Promise<ReadonlyMap<string, readonly string[]>>
}

export interface ComparisonDataDeps {
  readonly catalog: Pick<Catalog, 'ruleset' | 'root'>
  readonly usage: Usage
  readonly outcomes: Pick<OutcomeTracker, 'received'>
}

export function createComparisonData(deps: ComparisonDataDeps): ComparisonData {
  const { ruleset, root } = deps.catalog
  const inForce = new ActiveComparisons(ruleset, (text) => hash('sha256', text))
  let found: Promise<readonly MissingData[]> = Promise.resolve([])
  let foundMs = Number.NEGATIVE_INFINITY

  function isOn({ namespace, key }: Pick<Flag, 'namespace' | 'key'>, environment: string): boolean {
    return ruleset.find(namespace, environment, key)?.isOn(nodeTime.wallMs()) === true
  }

  function find(compared: readonly { readonly flag: Flag; readonly environment: string }[]) {
    const running = compared.filter(({ flag, environment }) => isOn(flag, environment))
    return yieldEvery(findMissingData(running, deps, nodeTime.now()))
  }

  return {
    async missing() {
      const nowMs = performance.now()
      if (nowMs - foundMs >= validMs) {
        foundMs = nowMs
        found = find(inForce.at(root(), nodeTime.wallMs()).compared)
      }
      // A guard can have stopped a flag since then.
      return (await found).filter((one) => isOn(one, one.environment))
    },
    findMissing: (flag, environment) => find([{ flag, environment }]),
    findServices: (compared) => yieldEvery(findServices(compared, deps.usage, nodeTime.now())),
  }
}

const names = { experiment: 'experiment', guards: 'guard', bandit: 'bandit', step: 'release' }

/** Returns one sentence for the hints of a node. */
export function describeMissingData({ namespace, environment, key, kind, message }: MissingData): string {
  const scope = [namespace, environment].filter((name) => name !== 'default').join(', ')
  return `the ${names[kind]} of "${key}"${scope && ` (${scope})`} lacks data: ${message}`
}
