import { type Document, isMap, isNode, isScalar, type Pair, parseAllDocuments, visit } from 'yaml'
import { findLikelyCause } from '../../../base/json/find-likely-cause.ts'
import { exactNumber } from './whole-numbers.ts'
import { keepLeadingZeros, restoreTexts } from './yaml-texts.ts'

/** Maximum aliases per document. A few lines of aliases can expand to gigabytes. */
const aliasesMax = 100

const options = { merge: true, prettyErrors: true, intAsBigInt: true } as const

/** Receives the value of a document, and the names of its top-level entries to which an alias refers. */
type Finish = (value: unknown, anchored: ReadonlySet<string>) => unknown

/** Parses all documents in a YAML text, which can be JSON. Throws an Error with the position of an issue. */
export function readYaml(text: string, finish: Finish = (value) => value, { keepsZeros = false } = {}): unknown[] {
  const exact = (_name: unknown, value: unknown) => (typeof value === 'bigint' ? exactNumber(value) : value)
  // YAML allows the line ends of old Macs, and the parser does not.
  const lines = text.includes('\n') ? text : text.replaceAll('\r', '\n')
  return [...parseAllDocuments(lines, options)].map((document) => {
    const [error] = document.errors
    if (error) throw new Error(findLikelyCause(lines) ?? error.message)
    restoreTexts(document)
    if (keepsZeros) keepLeadingZeros(document)
    return finish(document.toJS({ reviver: exact, maxAliasCount: aliasesMax }), findAnchoredKeys(document))
  })
}

function findAnchoredKeys({ contents }: Document): ReadonlySet<string> {
  const aliases = new Set<string>()
  visit(contents, { Alias: (_position, { source }) => void aliases.add(source) })
  const entries = isMap(contents) && aliases.size > 0 ? contents.items : []
  const isAnchored = ({ value }: Pair) => isNode(value) && 'anchor' in value && aliases.has(String(value.anchor))
  return new Set(entries.filter(isAnchored).map(({ key }) => String(isScalar(key) ? key.value : key)))
}
