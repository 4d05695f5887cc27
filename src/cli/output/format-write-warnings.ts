import { formatWarnings } from '../../authoring/description/format-warning.ts'
import { splitEnvironmentPath } from '../../authoring/description/part-labels.ts'
import type { Warning } from '../../authoring/warnings/warnings.ts'
import { printable } from '../../base/text/printable.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'

/** Formats a write's warnings. Given an environment, omits warnings that another one only exists in this flag. */
export function formatWriteWarnings(response: unknown, environment?: string): string {
  const { warnings = [] } = response as { readonly warnings?: readonly Warning[] }
  const isOther = ({ code, path }: Warning) =>
    environment !== undefined && code === 'ENVIRONMENT_NAMED_ALONE' && path !== joinPath('environments', environment)
  const flag = response as Pick<Partial<Flag>, 'key' | 'namespace'>
  return warningLines(warnings.filter((warning) => !isOther(warning)).map((warning) => withCommand(warning, flag)))
}

/** Adds the command that sets the algorithm which a warning recommends. */
function withCommand(warning: Warning, { key, namespace }: Pick<Partial<Flag>, 'key' | 'namespace'>): Warning {
  const { algorithm, path, message } = warning
  if (algorithm === undefined || key === undefined) return warning
  const { environment = 'default' } = splitEnvironmentPath(path)
  const scope = `${namespace === 'default' ? '' : ` -n ${namespace}`} -e ${environment}`
  return {
    ...warning,
    message: `${message.replace(/\.?$/, '.')} For this flag, run: flags-mesh set ${key} fallthrough.rollout.algorithm=${algorithm}${scope}`,
  }
}

/** Returns a line for each message, with the places that it concerns. */
export function warningLines(warnings: readonly Pick<Warning, 'path' | 'message'>[]): string {
  return formatWarnings(warnings)
    .map((text) => `warning: ${printable(text)}\n`)
    .join('')
}
