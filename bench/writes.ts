import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { makeFlags } from './support/flags.ts'
import { startNode } from './support/node-alone.ts'
import { questions } from './support/questions.ts'
import { keep, machine, medians, spread } from './support/report.ts'
import { generator, load, type Question } from './support/wrk.ts'

/**
 * Measures the writes per second that one node acknowledges, each stored on disk: alone, and during evaluations at full
 * speed. Also measures the latency of evaluations during an import of 10,000 flags. The results are medians of the
 * rounds. `node bench/writes.ts [--rounds 5] [--seconds 3]`
 */

// With autocannon, all connections send the same requests, so only one of them would change anything.
if (generator !== 'wrk') throw new Error('This benchmark needs wrk. Install it and try again.')

let loads = 0

/**
 * Sets the rollouts of a thousand flags in turn. Each percentage differs from the last one of its flag, also after an
 * earlier load, because the node does not write an unchanged value.
 */
function rollouts(): Question {
  const first = 2 * loads++
  return {
    method: 'POST',
    requests: Array.from({ length: 2_000 }, (_, i) => ({
      path: `/flags/flag-${i % 1_000}/rollout`,
      body: JSON.stringify({ percentage: (first + Math.floor(i / 1_000)) % 100 }),
    })),
  }
}

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, seconds: { type: 'string', default: '3' } },
})
const [rounds, seconds] = [Number(values.rounds), Number(values.seconds)]
const dataDir = mkdtempSync(join(tmpdir(), 'flags-writes-'))
const { child, url } = await startNode({ dataDir })
process.once('exit', () => {
  child.kill('SIGKILL')
  rmSync(dataDir, { recursive: true, force: true })
})

// V8 still compiles the code of writes, on the same core, until a node has received about 50,000.
for (let writes = 0; writes < 50_000; ) writes += (await load(url, rollouts(), 64, 5)).requests
const measured: Awaited<ReturnType<typeof measure>>[] = []
for (let round = 0; round < rounds; round++) measured.push(await measure(`round-${round}`))
const [alone, duringEvaluation, evaluated] = [
  medians(measured.map((round) => round.alone)),
  medians(measured.map((round) => round.duringEvaluation)),
  medians(measured.map((round) => round.evaluated)),
]
const { importMs } = medians(measured)
const evaluationMs = medians(measured.map((round) => round.evaluationMs))

console.table({ alone, 'during evaluation': duringEvaluation, 'the evaluations': evaluated })
console.log(`10,000 flags imported in ${importMs} ms; an evaluation meanwhile, in ms:`, evaluationMs)
console.log(`medians of ${rounds} rounds of ${seconds} s each, 64 connections by ${generator}, ${machine()}`)
keep('writes', { rounds, seconds, alone, duringEvaluation, evaluated, importMs, evaluationMs })
process.exit()

async function measure(namespace: string) {
  const alone = await load(url, rollouts(), 64, seconds)
  const evaluating = load(url, questions.get, 64, seconds + 1)
  await delay(500)
  const duringEvaluation = await load(url, rollouts(), 64, seconds)
  return { alone, duringEvaluation, evaluated: await evaluating, ...(await whileImporting(namespace)) }
}

/** Evaluates one flag after another until the import ends. */
async function whileImporting(namespace: string) {
  const body = JSON.stringify({ flags: makeFlags(10_000, 'imported') })
  const startedMs = performance.now()
  let importMs = 0
  const imported = fetch(`${url}/import?namespace=${namespace}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body,
  })
  const importDone = imported.then((response) => {
    if (response.status !== 200) throw new Error(`the import is answered with ${response.status}`)
    importMs = Math.round(performance.now() - startedMs)
  })
  const took: number[] = []
  while (importMs === 0) {
    const askedMs = performance.now()
    await Promise.race([
      fetch(`${url}/flags/flag-1/evaluate?user_id=u`).then((response) => response.text()),
      importDone,
    ])
    took.push(performance.now() - askedMs)
    await delay(2)
  }
  await importDone
  return { importMs, evaluationMs: spread(took) }
}
