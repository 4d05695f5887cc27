import { FlagsError } from '../../src/base/errors.ts'
import { randomInteger, sample } from '../../src/base/random.ts'
import { withoutProvenance } from '../../src/catalog/model/resource-change.ts'
import { buildRegisterChanges, createSegmentModel } from '../../src/catalog/model/resource-model.ts'
import { identifyUnchangedParts, joinParts } from '../../src/catalog/model/segment-parts.ts'
import type { SegmentDefinition } from '../../src/evaluation/model/model.ts'
import { toPartKey } from '../../src/evaluation/model/part-keys.ts'
import { sameJson } from '../../src/evaluation/model/values/same-json.ts'
import type { NodeViews } from './node-views.ts'
import type { SimNode } from './sim-node.ts'
import type { Simulation } from './simulation.ts'

const namespace = 'default'
/** An ordinary segment, and a long one with its parts. */
const [ordinary, long] = ['ordinary', 'long']
const parts = [0, 1, 2].map((index) => toPartKey(long, index))

/**
 * Changes an ordinary segment and the parts of a long one on all nodes. Checks after every change of a node that equal
 * versions mean equal segments.
 */
export class SegmentVersions {
  readonly counters = { written: 0, merged: 0 }
  readonly #simulation: Simulation
  readonly #views: NodeViews
  readonly #contents = new Map<string, object>()
  #isStopped = false

  /** The owner of `views` must listen to the simulation first. */
  constructor(simulation: Simulation, views: NodeViews) {
    this.#simulation = simulation
    this.#views = views
    simulation.onEvent((node, event) => {
      if (event.type === 'changed') this.#onChanged(node)
    })
    this.#next()
  }

  stop(): void {
    this.#isStopped = true
  }

  #onChanged(node: SimNode): void {
    const { ruleset } = this.#views.of(node)
    const read = (key: string) => ruleset.segment(namespace, key)
    for (const key of [ordinary, long]) {
      const segment = read(key)
      if (!segment) continue
      const version = ruleset.segmentVersion(namespace, key) ?? segment.version
      const content = withoutProvenance(joinParts(segment, read))
      const known = this.#contents.get(`${key}=${version}`)
      this.#contents.set(`${key}=${version}`, content)
      if (version.length > 32) this.counters.merged++
      if (!known || sameJson(known, content)) continue
      const at = `at ${Math.round(this.#simulation.queue.nowMs)} ms`
      throw new Error(`${version} means two contents of ${key}, ${at}.\n${this.#simulation.replay()}`)
    }
  }

  #next(): void {
    this.#simulation.queue.after(20 + randomInteger(this.#simulation.random, 500), () => {
      if (this.#isStopped) return
      const { random, running } = this.#simulation
      // Two nodes write at the same time, so most of these writes are concurrent.
      for (const node of sample(random, running, 2)) if (!node.isPaused) this.#write(node)
      this.#next()
    })
  }

  #write(node: SimNode): void {
    const { random } = this.#simulation
    const included = sample(random, ['a', 'b', 'c', 'd'], randomInteger(random, 5))
    const { ruleset } = this.#views.of(node)
    if (!ruleset.segment(namespace, long)) {
      const any = parts.map((segment) => ({ segment }))
      this.#store(node, [{ key: long, if: { any } }, ...parts.map((key) => ({ key, included }))])
    } else {
      const [key = ''] = sample(random, [ordinary, ...parts], 1)
      this.#store(node, [{ key, included }])
    }
  }

  /** Writes segments together, like `applyBatch`. */
  #store(node: SimNode, definitions: readonly Omit<SegmentDefinition, 'namespace'>[]): void {
    const { ruleset } = this.#views.of(node)
    const model = createSegmentModel(ruleset)
    const changes = definitions.map(({ key, ...rest }) => {
      return { namespace, key, after: model.parse(namespace, { key, ...rest }) }
    })
    const othersOf = identifyUnchangedParts(changes, ruleset.segment)
    const registers = changes.flatMap((change) => {
      const { key, after } = change
      const others = othersOf(change)
      const authorship = { ...model.generation(namespace, key), by: 'sim', ...(others !== undefined && { others }) }
      return buildRegisterChanges(model, ruleset.segment(namespace, key), after, authorship)
    })
    try {
      if (registers.length > 0) node.write(registers)
      this.counters.written++
    } catch (error) {
      // The clock is wrong or the disk does not respond.
      if (!(error instanceof FlagsError)) throw error
    }
  }
}
