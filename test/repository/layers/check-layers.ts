import { isBuiltin } from 'node:module'
import { posix } from 'node:path'
import { factsOf, type SourceFacts } from './source-facts.ts'

/**
 * The layers of the architecture (docs/design.md). A file can import from lower layers and from its own module. main.ts
 * is the only file at the top of src/.
 */
const layers: readonly (readonly string[])[] = [
  ['base'],
  ['evaluation', 'crdt'],
  ['authoring'],
  ['replica', 'formats', 'sdk'],
  ['catalog', 'counters'],
  ['schemas'],
  ['receipts', 'translation'],
  ['mesh', 'storage', 'http', 'dashboard'],
  ['config'],
  ['node'],
  ['cli'],
  ['features'],
  ['main.ts'],
]
/**
 * The layers within a folder: imports go to the same layer or a lower one. Files and folders that are not listed have
 * no restrictions.
 */
const layersWithin: Readonly<Record<string, readonly string[]>> = {
  evaluation: ['model', 'compile', 'ruleset'],
  authoring: ['edits', 'description', 'impact', 'warnings'],
  'evaluation/compile': [
    'time',
    'explain',
    'conditions',
    'vendors',
    'serve',
    'compile.ts',
    'compiled-flag.ts',
    'check',
  ],
  catalog: [
    ...['model', 'audit-log', 'writes', 'access', 'environments.ts'],
    ...['long-segments', 'overrides', 'batch', 'visibility', 'catalog.ts'],
  ],
  mesh: ['transport', 'diagnosis', 'discovery', 'distance', 'membership', 'mesh.ts'],
  http: [
    'transport',
    'access',
    'openapi',
    'server',
    'views',
    'writes',
    'stream',
    'evaluation',
    'follow',
    'fast-path',
    'workers',
    'routes',
    'compat',
  ],
}
/** Modules with synchronous code without clock, randomness or I/O. Their output depends only on their input. */
const pureModules = new Set(['base', 'evaluation', 'authoring', 'crdt', 'replica', 'formats', 'counters'])
/** The pure part of a feature. */
const model = /^features\/[^/]+\/model\//
/** Exceptions. Parsing a date does not read the clock, and passing on a Node.js module has no effect. */
const toleratedIn: Readonly<Record<string, readonly string[]>> = {
  base: ['process.getBuiltinModule'],
  evaluation: ['Date.parse', 'Date.UTC'],
  authoring: ['Date.parse'],
  features: ['Date.parse'],
}
/** The only files below the adapters that use time. Pure modules and the catalog cannot import them. */
const clockFiles = new Set([
  'base/cluster-clock.ts',
  'base/hedge-request.ts',
  'base/node-time.ts',
  'base/pauses/yield-every.ts',
  'base/retry-refusals.ts',
])
/** The page also uses the types of the responses, which do not exist at run time. */
const typesOnly: Readonly<Record<string, string>> = { dashboard: 'schemas' }
/** Modules that ship without the server, and the modules that they can use. */
const shipped: Readonly<Record<string, ReadonlySet<string>>> = {
  sdk: new Set(['base', 'evaluation', 'sdk']),
  dashboard: new Set(['base', 'evaluation', 'authoring', 'dashboard']),
}

/** Returns every violation of the rules as a sentence. `files` maps paths in src/ to their contents. */
export function checkLayers(files: ReadonlyMap<string, string>): string[] {
  const facts = new Map(
    [...files].map(([path, text]) => [path, factsOf(text, path.endsWith('.tsx') ? 'tsx' : 'ts')] as const),
  )
  return [
    ...[...facts].flatMap(([path, file]) => [...checkArrows(path, file), ...checkPurity(path, file)]),
    ...findCycles(facts),
  ]
}

function moduleOf(path: string): string {
  return path.split('/')[0] as string
}

function layerOf(moduleName: string): number {
  return layers.findIndex((modules) => modules.includes(moduleName))
}

/** True if two files are in different layers of the innermost folder that contains both, and the target is higher. */
function isUpwardsWithin(path: string, target: string): boolean {
  const from = path.split('/')
  const to = target.split('/')
  const depth = from.findIndex((name, index) => name !== to[index])
  const folder = from.slice(0, depth).join('/')
  const innerLayers = layersWithin[folder] ?? []
  const layer = innerLayers.indexOf(from[depth] ?? '')
  return layer >= 0 && innerLayers.indexOf(to[depth] ?? '') > layer
}

/** Returns the relative path of an import as it is written. */
function specifierOf(path: string, target: string): string {
  const relative = posix.relative(posix.dirname(path), target)
  return relative.startsWith('.') ? relative : `./${relative}`
}

function resolveLocal(path: string, specifiers: readonly string[]): string[] {
  const local = specifiers.filter((specifier) => specifier.startsWith('.'))
  return local.map((specifier) => posix.join(posix.dirname(path), specifier))
}

function checkArrows(path: string, file: SourceFacts): string[] {
  const from = moduleOf(path)
  if (layerOf(from) < 0) return [`${path}: src/${from} belongs to no layer`]
  return resolveLocal(path, file.imports).flatMap((target) => {
    const to = moduleOf(target)
    // `features.test.ts` has the rules for imports of features.
    if (to === 'features') return []
    if (model.test(path) && !pureModules.has(to)) return [`${path} imports ${target}, which only adapters may`]
    if (layerOf(to) > layerOf(from)) return [`${path} imports upwards: ${target}`]
    if (layerOf(to) === layerOf(from) && to !== from) return [`${path} imports a sibling: ${target}`]
    const isType = file.typeImports.includes(specifierOf(path, target))
    if (from === to && isUpwardsWithin(path, target)) return [`${path} imports upwards: ${target}`]
    if (shipped[from] && !shipped[from].has(to) && !(isType && typesOnly[from] === to))
      return [`${path} ships without ${target}`]
    return []
  })
}

function checkPurity(path: string, { imports, impurities }: SourceFacts): string[] {
  const moduleName = moduleOf(path)
  const isPure = (pureModules.has(moduleName) || model.test(path)) && !clockFiles.has(path)
  const withoutBuiltins = isPure || moduleName === 'catalog' || (moduleName === 'sdk' && path !== 'sdk/node.ts')
  const builtins = withoutBuiltins ? imports.filter((specifier) => isBuiltin(specifier)) : []
  const used = isPure ? impurities.filter(({ what }) => !toleratedIn[moduleName]?.includes(what)) : []
  // The time of the node can be better than that of the system clock.
  const systemTime =
    ['http', 'receipts', 'translation'].includes(moduleName) || /routes?\.ts$/.test(path)
      ? impurities.filter(({ what }) => what === 'Date.now')
      : []
  const clocks =
    isPure || moduleName === 'catalog' ? resolveLocal(path, imports).filter((target) => clockFiles.has(target)) : []
  return [
    ...systemTime.map(({ line }) => `${path}:${line} uses Date.now instead of nodeTime`),
    ...clocks.map((target) => `${path} imports ${target}, which only adapters may`),
    ...builtins.map((specifier) => `${path} imports ${specifier}, which only adapters may`),
    ...used.map(({ what, line }) => `${path}:${line} uses ${what}, which only adapters may`),
  ]
}

/**
 * Returns each import cycle once, starting at the file where the search entered it. Type imports can be cyclic, because
 * they have no load order.
 */
function findCycles(facts: ReadonlyMap<string, SourceFacts>): string[] {
  const done = new Set<string>()
  const cycles: string[] = []
  const visit = (path: string, trail: readonly string[]): void => {
    const seenAt = trail.indexOf(path)
    if (seenAt >= 0) cycles.push(`a circle of imports: ${[...trail.slice(seenAt), path].join(' -> ')}`)
    const file = facts.get(path)
    if (seenAt >= 0 || done.has(path) || file === undefined) return
    for (const target of resolveLocal(path, file.imports)) visit(target, [...trail, path])
    done.add(path)
  }
  for (const path of facts.keys()) visit(path, [])
  return cycles
}
