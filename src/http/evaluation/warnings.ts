import type { FastifyReply } from 'fastify'
import { nodeTime } from '../../base/node-time.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { addWarning } from '../add-warning.ts'
import type { EvaluationMeter } from '../metering/evaluation-meter.ts'
import type { Scope } from '../schemas.ts'
import { type Selection, selects } from '../views/selection.ts'

/** Names of namespaces and environments that are valid in a header and in a flag. */
const printable = /^[A-Za-z0-9._\-/:]{1,128}$/

/** Warns if no flag of the mesh is in the requested namespace, or none there names the requested environment. */
export function warnOfScope(
  reply: FastifyReply,
  meter: EvaluationMeter,
  asked: Scope,
  ruleset: Pick<Ruleset, 'environment' | 'isUsed' | 'namespaces'>,
): void {
  const { namespace, environment } = asked
  const unnamed = countUnnamed(reply, meter, asked, ruleset.environment(namespace, environment))
  // The first flag of a new mesh can follow its clients.
  if (ruleset.isUsed(namespace) || ruleset.namespaces().length === 0) addWarning(reply, unnamed)
  // An empty namespace has no environments, so the name of the environment can be correct.
  else addWarning(reply, `no flag is in the namespace ${printable.test(namespace) ? namespace : 'of the request'}`)
}

/**
 * Warns if no flag of the namespace names the requested environment, for example after a typo. The response is then
 * that of the environment `inForce`. The warning is a header, because the request succeeds, and a hint of the node,
 * because few clients read headers.
 */
export function warnOfEnvironment(reply: FastifyReply, meter: EvaluationMeter, asked: Scope, inForce: string): void {
  addWarning(reply, countUnnamed(reply, meter, asked, inForce))
}

/** Counts a request for an environment that no flag names, and returns its warning. Returns undefined for others. */
function countUnnamed(reply: FastifyReply, meter: EvaluationMeter, asked: Scope, inForce: string): string | undefined {
  if (asked.environment === inForce) return undefined
  const name = printable.test(asked.environment) ? asked.environment : ''
  // People also explain flags, and read the header.
  const isProgram = reply.request.routeOptions.config.access?.role === 'evaluate'
  meter.unnamedEnvironments.count({ ...asked, environment: name }, isProgram ? nodeTime.wallMs() : undefined)
  return `no flag has the environment ${name || 'of the request'}`
}

/**
 * Warns if no flag matches the selection of a client, for example after a typo: its program would get only defaults.
 * `ruleset` has the flags that the client may receive.
 */
export function warnOfSelection(
  reply: FastifyReply,
  ruleset: Pick<Ruleset, 'flag' | 'flags'>,
  namespace: string,
  selection: Selection | undefined,
): void {
  if (!selection) return
  const isSelected = selects(ruleset, namespace, selection)
  const flags = ruleset.flags(namespace)
  if (flags.length === 0 || flags.some(({ key }) => isSelected(key))) return
  const names = Object.entries(selection).flatMap(([name, value]) => (value === undefined ? [] : name))
  addWarning(reply, `no flag matches the ${names.join(' and ')} of the request`)
}
