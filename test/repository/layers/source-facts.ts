import { parseAst } from 'vitest/node'

/** The facts about a source file that the architecture rules check. */
export interface SourceFacts {
  /** Module specifiers as written in imports, re-exports, dynamic imports and type imports. */
  readonly imports: readonly string[]
  /** Module specifiers of `import type` declarations. */
  readonly typeImports: readonly string[]
  /** Members of each type with three or more, sorted and without whitespace, with its line. */
  readonly shapes: readonly { readonly members: string; readonly line: number }[]
  /** Uses of features that only adapters can use, such as `Date.now` or `async`, with their lines. */
  readonly impurities: readonly { readonly what: string; readonly line: number }[]
}

interface SyntaxNode {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly [property: string]: unknown
}

const impureGlobals = new Set([
  ...['Date', 'console', 'performance', 'process', 'fetch', 'crypto', 'Promise'],
  ...['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask'],
])
/** Properties that contain types, which do not exist at run time. */
const typeProperties = new Set(['typeAnnotation', 'typeArguments', 'typeParameters', 'returnType', 'implements'])
const typeDeclarations = new Set(['TSInterfaceDeclaration', 'TSTypeAliasDeclaration'])

const known = new Map<string, SourceFacts>()

/**
 * Returns the facts about a source text. Throws if it is not valid TypeScript. Caches the result, because several rules
 * read the same files.
 */
export function factsOf(text: string, lang: 'ts' | 'tsx' = 'ts'): SourceFacts {
  const facts = known.get(text) ?? findFacts(text, lang)
  known.set(text, facts)
  return facts
}

function findFacts(text: string, lang: 'ts' | 'tsx'): SourceFacts {
  const program: unknown = parseAst(text, { lang })
  const imports: string[] = []
  const typeImports: string[] = []
  const shapes: { members: string; line: number }[] = []
  const impurities: { what: string; line: number }[] = []
  const lineOf = (node: SyntaxNode) => text.slice(0, node.start).split('\n').length
  for (const node of nodesBelow(program, () => false)) {
    imports.push(...importsOf(node))
    if (node.importKind === 'type') typeImports.push(...importsOf(node))
    const members = membersOf(node).map(({ start, end }) => text.slice(start, end).replace(/readonly |[\s;,]/g, ''))
    if (members.length > 2) shapes.push({ members: members.sort().join(' '), line: lineOf(node) })
  }
  for (const node of nodesBelow(program, isType)) {
    const what = impurityOf(node)
    if (what !== null) impurities.push({ what, line: lineOf(node) })
  }
  return { imports, typeImports, shapes, impurities }
}

/** Collects all nodes in one list. Nested generators took most of the time. */
function nodesBelow(
  value: unknown,
  skips: (node: SyntaxNode, property: string) => boolean,
  found: SyntaxNode[] = [],
): SyntaxNode[] {
  if (Array.isArray(value)) {
    for (const item of value) nodesBelow(item, skips, found)
  } else if (isNode(value)) {
    found.push(value)
    for (const [property, child] of Object.entries(value))
      if (typeof child === 'object' && !skips(value, property)) nodesBelow(child, skips, found)
  }
  return found
}

function isNode(value: unknown): value is SyntaxNode {
  return typeof value === 'object' && value !== null && 'type' in value && typeof value.type === 'string'
}

/**
 * Returns true for types and for names that are not references: property names such as `row.process` and `{ Date: 1 }`,
 * and objects of member expressions, which are reported as a whole.
 */
function isType(node: SyntaxNode, property: string): boolean {
  if (typeDeclarations.has(node.type) || typeProperties.has(property) || isGivenDate(node, property)) return true
  const namesProperty = property === 'property' || (property === 'key' && node.value !== node.key)
  if (namesProperty && node.computed !== true) return true
  return property === 'object' && memberName(node) !== null
}

/** Returns true for `Date` in `new Date(ms)`, which reads the clock only without arguments. */
function isGivenDate({ type, callee, arguments: given }: SyntaxNode, property: string): boolean {
  if (type !== 'NewExpression' || property !== 'callee' || !Array.isArray(given) || given.length === 0) return false
  return isNode(callee) && callee.name === 'Date'
}

/** Returns the members of a type literal or an interface, and an empty list for other nodes. */
function membersOf({ type, body, members }: SyntaxNode): SyntaxNode[] {
  const listed = type === 'TSInterfaceBody' ? body : type === 'TSTypeLiteral' ? members : []
  return Array.isArray(listed) ? listed.filter(isNode) : []
}

function importsOf(node: SyntaxNode): string[] {
  const source = node.type === 'TSImportType' ? (node.source ?? node.argument) : node.source
  const isImport = /^(Import|ExportAll|ExportNamed|TSImportType)/.test(node.type)
  return isImport && isNode(source) && typeof source.value === 'string' ? [source.value] : []
}

/** Returns a name such as `Date.now` for a member of an impure global or of Math. */
function memberName(node: SyntaxNode): string | null {
  const { object, property } = node
  if (node.type !== 'MemberExpression' || node.computed === true || !isNode(object) || !isNode(property)) return null
  const known = object.type === 'Identifier' && (object.name === 'Math' || impureGlobals.has(String(object.name)))
  return known ? `${object.name}.${property.name}` : null
}

function impurityOf(node: SyntaxNode): string | null {
  const member = memberName(node)
  if (member !== null) return member.startsWith('Math.') && member !== 'Math.random' ? null : member
  if (node.type === 'Identifier' && impureGlobals.has(String(node.name))) return String(node.name)
  if (node.async === true) return 'async'
  if (node.type === 'AwaitExpression' || node.await === true) return 'await'
  return null
}
