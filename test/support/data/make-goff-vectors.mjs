// Evaluates each flag for each context with GO Feature Flag itself, and writes the variations to goff-vectors.json in
// this folder.
// Its evaluation is a WebAssembly module in the Python package gofeatureflag-python-provider 1.3.0 (Apache-2.0):
//   pip download --no-deps gofeatureflag-python-provider==1.3.0 && unzip gofeatureflag_python_provider-1.3.0-*.whl
//   node test/support/data/make-goff-vectors.mjs gofeatureflag_python_provider/wasm/gofeatureflag-evaluation_0.2.4.wasi
import { readFileSync, writeFileSync } from 'node:fs'
import { WASI } from 'node:wasi'

const module = new WebAssembly.Module(readFileSync(process.argv[2]))
let instance

/** Creates a new instance, because an instance is unusable after an error. */
function start() {
  const wasi = new WASI({ version: 'preview1', returnOnExit: true })
  instance = new WebAssembly.Instance(module, wasi.getImportObject())
  wasi.start(instance)
}

function ask(flagKey, flag, evalContext) {
  const { memory, malloc, free, evaluate } = instance.exports
  const flagContext = { defaultSdkValue: null, evaluationContextEnrichment: {} }
  const bytes = new TextEncoder().encode(JSON.stringify({ flagKey, flag, evalContext, flagContext }))
  const pointer = malloc(bytes.length + 1)
  const view = new Uint8Array(memory.buffer)
  view.set(bytes, pointer)
  view[pointer + bytes.length] = 0
  const result = BigInt.asUintN(64, evaluate(pointer, bytes.length))
  const output = new Uint8Array(memory.buffer, Number(result >> 32n), Number(result & 0xffffffffn))
  const { variationType } = JSON.parse(new TextDecoder().decode(output))
  free(pointer)
  return variationType === 'SdkDefault' ? null : variationType
}

let state = 20261127
function random(count) {
  state = (Math.imul(state, 1664525) + 1013904223) >>> 0
  return Math.floor((state / 2 ** 32) * count)
}
const pick = (list) => list[random(list.length)]

const words = ['pro', 'Pro', 'free', 'Éa', 'éa', 'de', 'x@corp.example', '', '1.2.3', '2.0.0-rc.1', 'ΣΑΣ', 'σας']
const values = [...words, 0, 1, 18, 18.5, 19, -3, true, false, null, ['pro'], { b: 1 }]
const names = ['plan', 'age', 'beta', 'version', 'company.size', 'company.name', 'anonymous', 'key', 'targetingKey']

function comparison() {
  const name = pick(names)
  switch (random(6)) {
    case 0:
      return `${name} ${pick(['eq', 'ne', 'co', 'sw', 'ew', 'gt', 'lt', 'ge', 'le', '==', '!='])} "${pick(words)}"`
    case 1:
      return `${name} ${pick(['eq', 'ne', 'gt', 'lt', 'ge', 'le', '>', '<', '>=', '<='])} ${pick(['0', '1', '18', '-3', '18.5', '18.0', '1.2.3', '2.0.0'])}`
    case 2:
      return `${pick(names.filter((other) => !other.includes('.')))} in ${pick(['["pro","free"]', '["Pro", "éa"]', '[1,18]', '[0, 19]', '[18.0,18.5]'])}`
    case 3:
      return `${name} ${pick(['eq', 'ne'])} ${pick(['true', 'false', 'null'])}`
    default:
      return `${name} ${pick(['pr', 'eq "pro"', 'gt 18', 'ne 18'])}`
  }
}

function query(depth) {
  const form = depth > 2 ? 0 : random(5)
  if (form < 2) return comparison()
  if (form === 2) return `${pick(['', 'not '])}(${query(depth + 1)})`
  return `${query(depth + 1)} ${pick(['and', 'or'])} ${query(depth + 1)}`
}

const variations = { on: true, off: false }
const letters = { a: 'A', b: 'B', c: 'C' }
const flags = {}
for (let i = 0; i < 250; i++)
  flags[`query-${i}`] = {
    variations,
    targeting: [{ query: query(0), variation: 'on' }],
    defaultRule: { variation: 'off' },
  }
const splits = [
  { a: 50, b: 50 },
  { a: 33.33, b: 33.33, c: 33.34 },
  { a: 0.01, b: 99.99 },
  { a: 1, b: 1, c: 1 },
  { a: 20, b: 30 },
  { a: 0, b: 100 },
  { b: 12.5, c: 87.5 },
  { a: 100 },
]
for (const [index, percentage] of splits.entries()) {
  flags[`split-${index}`] = { variations: letters, defaultRule: { percentage } }
  flags[`split-é-${index}`] = {
    variations: letters,
    targeting: [
      { query: 'plan eq "pro"', percentage },
      { query: 'age gt 18', variation: 'b' },
    ],
    defaultRule: { variation: 'c' },
  }
  flags[`split-by-${index}`] = { variations: letters, bucketingKey: 'plan', defaultRule: { percentage } }
}
const at = (hour) => `2026-01-01T${String(hour).padStart(2, '0')}:00:00Z`
Object.assign(flags, {
  disabled: { variations, disable: true, defaultRule: { variation: 'on' } },
  'disabled-rule': {
    variations,
    targeting: [{ query: 'targetingKey pr', variation: 'on', disable: true }],
    defaultRule: { variation: 'off' },
  },
  'by-plan': { variations, bucketingKey: 'plan', defaultRule: { variation: 'on' } },
  'by-company': { variations: letters, bucketingKey: 'company.name', defaultRule: { percentage: { a: 30, b: 70 } } },
  'json-logic': {
    variations,
    targeting: [{ query: '{"==": [{"var": "plan"}, "pro"]}', variation: 'on' }],
    defaultRule: { variation: 'off' },
  },
  experiment: { variations, experimentation: { start: at(4), end: at(8) }, defaultRule: { variation: 'on' } },
  'experiment-without-end': {
    variations: letters,
    experimentation: { start: at(4) },
    targeting: [{ query: 'plan eq "pro"', variation: 'b' }],
    defaultRule: { percentage: { a: 50, c: 50 } },
  },
  scheduled: {
    variations: letters,
    targeting: [{ name: 'pro', query: 'plan eq "pro"', variation: 'b' }],
    defaultRule: { variation: 'a' },
    scheduledRollout: [
      { date: at(3), targeting: [{ name: 'pro', variation: 'c' }] },
      { date: at(5), targeting: [{ name: 'old', query: 'age gt 18', percentage: { b: 40, c: 60 } }] },
      { date: at(7), defaultRule: { percentage: { a: 10, c: 90 } } },
      { date: at(9), disable: true },
      { date: at(10), disable: false, defaultRule: { percentage: { a: -1, b: 10 } } },
    ],
  },
  'scheduled-out-of-order': {
    variations: letters,
    defaultRule: { variation: 'a' },
    scheduledRollout: [
      { date: at(7), defaultRule: { variation: 'b' } },
      { date: at(3), defaultRule: { variation: 'c' } },
    ],
  },
})
const progressive = {
  whole: {
    variations: letters,
    defaultRule: {
      progressiveRollout: { initial: { variation: 'a', date: at(2) }, end: { variation: 'b', date: at(10) } },
    },
  },
  part: {
    variations: letters,
    defaultRule: {
      progressiveRollout: {
        initial: { variation: 'a', percentage: 20, date: at(2) },
        end: { variation: 'b', percentage: 70, date: at(10) },
      },
    },
  },
}

const contexts = []
for (let i = 0; i < 120; i++) {
  const context = { company: {} }
  if (random(8) > 0) context.targetingKey = `user-${random(1000)}`
  for (const name of ['plan', 'age', 'beta', 'version', 'anonymous']) if (random(3) > 0) context[name] = pick(values)
  for (const name of ['size', 'name']) if (random(3) > 0) context.company[name] = pick(values)
  context.gofeatureflag = { currentDateTime: at(random(12)) }
  contexts.push(context)
}
const subjects = Array.from({ length: 400 }, (_, i) => ({
  targetingKey: `subject-${i}-${i % 3 === 0 ? 'ü' : ''}`,
  plan: 'pro',
  gofeatureflag: { currentDateTime: at(i % 12) },
}))

start()
const answers = (of, to) =>
  Object.fromEntries(Object.entries(of).map(([key, flag]) => [key, to.map((context) => ask(key, flag, context))]))
const vectors = {
  contexts,
  flags,
  answers: answers(flags, contexts),
  subjects,
  splitAnswers: answers(
    Object.fromEntries(Object.entries(flags).filter(([key]) => key.startsWith('split-'))),
    subjects,
  ),
  progressive,
  progressiveAnswers: answers(progressive, subjects),
}
writeFileSync(new URL('goff-vectors.json', import.meta.url), `${JSON.stringify(vectors)}\n`)
