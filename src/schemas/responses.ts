import type { z } from 'zod'
import { exported, flag, flags, ruleset, segment, segments } from './definitions.ts'
import { diff, environment, environments } from './environments.ts'
import {
  evaluation,
  evaluationByGet,
  evaluations,
  explanation,
  features,
  ofrepBulk,
  ofrepFailure,
  ofrepSuccess,
  whatIf,
} from './evaluations.ts'
import { audit, changes, entry, history, verification } from './history.ts'
import { keys, madeKey, whoAmI } from './keys.ts'
import { health, mesh } from './node.ts'
import { deletionReport, importReport, proposal } from './planned-changes.ts'
import { receipt } from './receipt.ts'

/**
 * Schemas of the responses of the core, keyed by the names that the routes use. They serve only the API document and
 * the types. The tests compare them with the actual answers.
 */
export const responses = {
  flag,
  segment,
  flags,
  segments,
  exported,
  importReport,
  deletionReport,
  proposal,
  environment,
  environments,
  evaluation,
  evaluations,
  evaluationByGet,
  features,
  explanation,
  whatIf,
  ruleset,
  ofrepFailure,
  ofrepSuccess,
  ofrepBulk,
  keys,
  whoAmI,
  madeKey,
  history,
  entry,
  audit,
  verification,
  diff,
  changes,
  mesh,
  health,
  reach: receipt,
}

/** A JSON response of a node, such as `ApiResponse<'mesh'>`. */
export type ApiResponse<Name extends keyof typeof responses> = z.infer<(typeof responses)[Name]>
