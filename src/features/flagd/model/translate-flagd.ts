import type { Warning } from '../../../authoring/warnings/warning.ts'
import type { InputIssue } from '../../../base/errors.ts'
import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import type { Json } from '../../../evaluation/model/model.ts'
import { findCommonType } from '../../../evaluation/model/values/typed-values.ts'
import { joinPath, withoutUndefined } from '../../../evaluation/model/values/well-formed.ts'
import { readFlagdForm } from '../../../formats/json-logic/flagd-forms.ts'
import { readVendor, type Translated, type TranslatedDocument } from '../../../formats/read-vendor.ts'
import { type FlagdDocument, type FlagdFlag, flagdDocument, resolveReferences } from './flagd-document.ts'
import { translateTargeting } from './flagd-targeting.ts'

/**
 * Translates a flagd document (https://flagd.dev/schema/v0/flags.json). Every context gets the same variant as in
 * flagd.
 *
 * | flagd | Flags |
 * |---|---|
 * | `state` | `enabled`; without an off variation, so a disabled flag returns the caller's default |
 * | `variants` | `variations` |
 * | `targeting` | `rules`, as conditions and weights where they are equivalent, otherwise as JsonLogic |
 * | `defaultVariant` | `fallthrough`, unless the targeting ends with a catch-all; the caller's default if it is missing |
 * | `metadata` of the document and the flag | `metadata` |
 * | `$evaluators` | replace their references |
 *
 * Non-ASCII texts are hashed as UTF-8, as in the flagd server and its specification, but not in flagd-core for
 * JavaScript.
 *
 * Throws FlagsError MALFORMED or INVALID with the path of each issue.
 */
export function translateFlagd(body: unknown): TranslatedDocument {
  const form = readFlagdForm(body)
  const warnings: Warning[] = []
  const document = readVendor(flagdDocument, form.document, {
    kind: 'a document of flagd: {"flags": {KEY: {"state", "variants", …}}}',
    toOriginalPath: form.toOriginalPath,
    warnings,
  })
  const faults: InputIssue[] = []
  const flags = Object.entries(document.flags).map(([key, flag]) => {
    return translateFlag(key, flag, { document, origin: form.toOriginalPath(joinPath('flags', key)), faults })
  })
  return {
    flags,
    segments: [],
    faults,
    warnings,
    coverage: { environments: [defaultEnvironment], properties: ['description', 'metadata'], lacksOffVariation: true },
  }
}

interface Place {
  readonly document: FlagdDocument
  readonly origin: string
  readonly faults: InputIssue[]
}

function translateFlag(key: string, flag: FlagdFlag, { document, origin, faults }: Place): Translated {
  const { state, description, variants, defaultVariant, targeting } = flag
  const $evaluators = document.$evaluators ?? {}
  const metadata = { ...document.metadata, ...flag.metadata }
  const expression = isNothing(targeting)
    ? null
    : resolveReferences(targeting, $evaluators, `${origin}.targeting`, faults)
  const definition = withoutUndefined({
    key,
    type: findCommonType(Object.values(variants)) ?? 'json',
    description: description ?? undefined,
    metadata: Object.keys(metadata).length > 0 ? metadata : undefined,
    variations: variants,
    enabled: state === 'ENABLED',
    ...translateTargeting(expression, defaultVariant),
  })
  return { origin, definition }
}

/** For flagd, `{}` and everything else without properties means no targeting. */
function isNothing(targeting: Json | undefined): targeting is null | undefined {
  return !targeting || Object.keys(targeting).length === 0
}
