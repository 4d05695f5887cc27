import { changedResponses } from '../../../compatibility/compare.ts'
import { resultOf } from '../../../compatibility/inputs.ts'
import type { Company } from '../../../support/generators/companies.ts'
import type { Outcome } from '../../../support/generators/driver.ts'
import { describeStep, isRequest, type Step } from '../../../support/generators/steps.ts'
import { type RunningProgram, startProgram } from './running-program.ts'
import { noExit, type Surroundings } from './surroundings.ts'

/** Steps that belong together, such as a deletion and its `restore`. */
export interface Task {
  readonly steps: readonly Step[]
  readonly surroundings: Surroundings
}

/** A step whose result differs between two programs. */
export interface Difference {
  /** As `describeStep` writes it, and for a command with its surroundings. */
  readonly step: string
  /** One fact, such as `status was 0 and is 1`. */
  readonly change: string
}

export interface Comparison {
  readonly differences: readonly Difference[]
  /** Steps that the earlier program has carried out. Rejected steps show little. */
  readonly done: number
}

/**
 * Runs the same tasks with two programs, and compares status, JSON and evaluations after each step. After a difference
 * in status or evaluations, the data differs, so the next task starts with new nodes.
 */
export async function comparePrograms(
  programs: readonly [earlier: string, later: string],
  company: Company,
  tasks: readonly Task[],
): Promise<Comparison> {
  const differences: Difference[] = []
  let done = 0
  let pair: Pair | undefined
  for (const { steps, surroundings } of tasks) {
    pair ??= await Pair.start(programs, company, differences)
    for (const step of steps) {
      const { isDone, hasDiverged } = await pair.run(step, surroundings)
      if (isDone) done++
      if (!hasDiverged) continue
      await pair.stop()
      pair = undefined
      break
    }
  }
  await pair?.stop()
  return { differences, done }
}

const versionPlaceholder = /\{\{(?:version|write):[^}]*\}\}/g
const skipped = { isDone: false, hasDiverged: false }

/** Two programs with the same data. */
class Pair {
  readonly #earlier: RunningProgram
  readonly #later: RunningProgram
  readonly #differences: Difference[]
  /** The versions of the later node by those of the earlier one. A step can cause more writes in one of them. */
  readonly #versions = new Map([['none', 'none']])

  constructor(earlier: RunningProgram, later: RunningProgram, differences: Difference[]) {
    this.#earlier = earlier
    this.#later = later
    this.#differences = differences
  }

  static async start([first, second]: readonly [string, string], company: Company, differences: Difference[]) {
    const startMs = Date.now()
    const [earlier, later] = await Promise.all([startProgram(first, startMs), startProgram(second, startMs)])
    await Promise.all([earlier.driver.setUp([]), later.driver.setUp([])])
    const pair = new Pair(earlier, later, differences)
    for (const request of company)
      if ((await pair.run(request, earlier.surroundings)).hasDiverged)
        throw new Error(`The programs differ while they set up the company: ${JSON.stringify(differences.at(-1))}`)
    return pair
  }

  async run(step: Step, surroundings: Surroundings): Promise<{ isDone: boolean; hasDiverged: boolean }> {
    const [earlier, later] = [this.#earlier, this.#later]
    earlier.surroundings = later.surroundings = surroundings
    const translated = await this.#withLaterVersions(step)
    if (!translated) return skipped
    const was = await earlier.driver.run(await earlier.driver.resolve(step))
    if (isUnknown(step, was)) return skipped
    const is = await later.driver.run(await later.driver.resolve(translated))
    if (!was.isDone && was.status === is.status && was.status !== 202) return skipped
    const [earlierWrite, laterWrite] = await Promise.all([earlier.lastWrite(), later.lastWrite()])
    if (earlierWrite && laterWrite && !this.#versions.has(earlierWrite)) this.#versions.set(earlierWrite, laterWrite)

    const [before, after] = await Promise.all([earlier.evaluations(), later.evaluations()])
    const places = Object.keys(before).filter((place) => before[place] !== after[place])
    const lasting = [
      ...(was.status === is.status ? [] : [`status was ${statusOf(was)} and is ${statusOf(is)}`]),
      ...(places.length === 0 ? [] : [`evaluations differ for ${places.join(', ')}`]),
    ]
    const changes = [...lasting, ...(was.isDone && is.isDone ? outputChanges(was, is) : [])]
    const where = isRequest(step) ? '' : ` (${surroundings.input}, ${surroundings.scope})`
    for (const change of changes) this.#differences.push({ step: `${describeStep(step)}${where}`, change })
    return { isDone: was.isDone, hasDiverged: lasting.length > 0 }
  }

  stop(): Promise<unknown> {
    return Promise.all([this.#earlier.stop(), this.#later.stop()])
  }

  /** Returns undefined if the step names a write without a counterpart, such as the first of two in one command. */
  async #withLaterVersions(step: Step): Promise<Step | undefined> {
    let json = JSON.stringify(step)
    for (const placeholder of new Set(json.match(versionPlaceholder))) {
      const { path } = await this.#earlier.driver.resolve({ caller: 'owner', method: 'GET', path: placeholder })
      const version = this.#versions.get(path)
      if (version === undefined) return undefined
      json = json.replaceAll(placeholder, version)
    }
    return JSON.parse(json)
  }
}

/** True if the earlier program lacks the command, option, route or field, so that no script contains the step. */
function isUnknown(step: Step, { status, out, err }: Outcome): boolean {
  if (!isRequest(step)) return status === 2 && /unknown (command|option)|no command|too many arguments/i.test(err)
  return status === 405 || (status >= 400 && /There is no such route|not a known|"path":"role"/.test(out))
}

function statusOf({ status, isDone, err, out }: Outcome): string {
  if (status === noExit.waits) return 'waiting for input'
  if (status === noExit.tookInput) return 'the end of the script, whose next line the command has read'
  return isDone ? String(status) : `${status} (${(out + err).trim().slice(0, 300)})`
}

/** Versions, random ids, the time at which a proposal expires, and that of the write in a rule for existing users. */
const ofOneRun = /\b[\da-f]{16,}\b|(?<="expiresAt":")[^"]+|(?<="values":\[")\d{4}-[\d-]+T[\d:.]+Z/g

function outputChanges(was: Outcome, is: Outcome): readonly string[] {
  const [recorded, current] = [was, is].map(({ out }) => ({
    output: { status: 200, body: resultOf(sortLogEntries(out).replaceAll(ofOneRun, '')) },
  }))
  return recorded?.output.body === undefined ? [] : changedResponses(recorded, current ?? {})
}

/** The audit log orders one write's entries by their hashes, which differ between runs. */
function sortLogEntries(out: string): string {
  if (!/^\{\s*"entries":/.test(out)) return out
  const { entries, ...rest } = JSON.parse(out) as { entries: { version: string; kind: string; key: string }[] }
  const writes = [...Map.groupBy(entries, ({ version }) => version).values()]
  const sorted = writes.flatMap((write) => write.sort((a, b) => (a.kind + a.key).localeCompare(b.kind + b.key)))
  return JSON.stringify({ entries: sorted, ...rest })
}
