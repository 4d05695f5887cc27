import { createHash } from 'node:crypto'
import { runAtOnce } from '../../src/base/pauses/steps.ts'
import { type Random, randomHex } from '../../src/base/random.ts'
import { type ChangeLog, createChangeLog } from '../../src/catalog/audit-log/change-log.ts'
import { buildRegisterChanges, createFlagModel } from '../../src/catalog/model/resource-model.ts'
import { logged } from '../../src/catalog/writes/resource-writer.ts'
import type { FlagDefinition } from '../../src/evaluation/model/model.ts'
import { createRuleset, type Ruleset } from '../../src/evaluation/ruleset/ruleset.ts'
import { compression } from '../../src/node/compression.ts'
import { writeAs } from '../support/write-as.ts'
import type { SimNode } from './sim-node.ts'

export type FlagChange = Partial<FlagDefinition> & Pick<FlagDefinition, 'key'>

const namespace = 'default'
const actor = { id: 'sim', name: 'sim', from: '' }

/** The flags, the segments and the log in one life of a node. */
export interface NodeView {
  readonly ruleset: Ruleset
  readonly log: ChangeLog
}

/** The views of all nodes, which follow their registers. */
export class NodeViews {
  readonly #random: Random
  readonly #views = new Map<SimNode, NodeView & { readonly life: number }>()

  constructor(random: Random) {
    this.#random = random
  }

  of(node: SimNode): NodeView {
    const held = this.#views.get(node)
    if (held?.life === node.life) return held
    const log = createChangeLog({
      collection: { get: (key) => node.rules.get(key), heads: () => node.rules.heads() },
      nodeId: node.id,
      newId: () => randomHex(this.#random, 8),
      sha256: (bytes) => createHash('sha256').update(bytes).digest('hex'),
      compression,
      yieldEvery: async (steps) => runAtOnce(steps),
      limits: { entriesMax: 100_000, bytesMax: 1e8 },
      now: () => node.now(),
    })
    const view = { life: node.life, ruleset: createRuleset(), log }
    this.#views.set(node, view)
    this.onChanged(
      node,
      Array.from(node.rules.records(), ({ key }) => key),
    )
    return view
  }

  /** Applies changed registers of a node. Returns what changed. */
  onChanged(node: SimNode, registerKeys: readonly string[]): ReturnType<Ruleset['apply']> {
    const { ruleset, log } = this.of(node)
    log.onChanged(registerKeys)
    return ruleset.apply(registerKeys.map((key) => node.rules.get(key) ?? { key, stamp: '', value: null }))
  }
  /** Creates and changes flags with one write. */
  write(node: SimNode, changes: readonly FlagChange[]): void {
    const { ruleset } = this.of(node)
    const model = createFlagModel(ruleset)
    const after = changes.map((change) => {
      const before = ruleset.flag(namespace, change.key)
      return model.parse(namespace, { ...(before && model.definition(before)), ...change })
    })
    this.#store(node, new Map(after.map((flag) => [flag.key, flag])))
  }

  /** Deletes flags with one write. */
  remove(node: SimNode, keys: readonly string[]): void {
    this.#store(node, new Map(keys.map((key) => [key, null])))
  }

  #store(node: SimNode, flags: ReadonlyMap<string, FlagDefinition | null>): void {
    const { ruleset, log } = this.of(node)
    const model = createFlagModel(ruleset)
    const registers = Array.from(flags, ([key, after]) => {
      const before = ruleset.flag(namespace, key)
      const life = model.generation(namespace, key)
      const changed = buildRegisterChanges(model, before, after, { ...life, by: actor.name })
      const change = after ? 'updated' : 'deleted'
      const entry = { change, namespace, key, before, after, life } as const
      return logged(log, model, { ...entry, resources: flags.size }, changed, writeAs(actor))
    })
    node.write(registers.flat())
  }
}
