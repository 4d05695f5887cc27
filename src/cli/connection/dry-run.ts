import { type Command, Option } from 'commander'
import { joinWithAnd } from '../../authoring/description/words.ts'
import type { Impact } from '../../authoring/impact/impact.ts'
import { CommandError, RejectedError } from '../command-error.ts'
import { formatWriteWarnings } from '../output/format-write-warnings.ts'
import { formatImpact } from '../output/impact-text.ts'
import { type ApiClient, withRequest } from './api-client.ts'
import { isEdit } from './impact-reporter.ts'

/**
 * Adding this option is all that a command with a single write needs. The command runs as usual until that write,
 * which goes out as a dry run and ends it.
 */
export class DryRunOption extends Option {
  constructor() {
    super('--dry-run', 'show who would be affected, without changing anything')
  }
}

export function wantsDryRun(command: Command): boolean {
  return command.optsWithGlobals().dryRun === true && command.options.some((option) => option instanceof DryRunOption)
}

interface DryRunReport {
  readonly impact?: Impact
  readonly approvals?: readonly { readonly environment: string }[]
}

/** Ends a command before it can claim to have changed something. */
export class DryRunFinished extends Error {
  readonly report: DryRunReport

  constructor(report: DryRunReport) {
    super('The dry run has finished.')
    this.report = report
  }

  describe(environment: string | undefined): string {
    const { impact, approvals = [] } = this.report
    const environments = [...new Set(approvals.map((approval) => approval.environment))]
    const approval = environments.length > 0 ? ` The change needs approval in ${joinWithAnd(environments)}.` : ''
    const who = formatImpact(impact) || 'This node is too old to say who is affected.\n'
    return `${who}${formatWriteWarnings(this.report, environment)}Dry run: nothing was changed.${approval}\n`
  }
}

/** Returns a client that turns the first write into a dry run, and throws DryRunFinished with its result. */
export function stopAtWrite(api: ApiClient): ApiClient {
  return withRequest(api, async (request) => {
    if (request.method === 'GET' || request.query?.dryRun) return api.request(request)
    if (!isEdit(request)) throw new CommandError('This change has no dry run. Nothing was changed.')
    const report = await api.request({ ...request, query: { ...request.query, dryRun: 'true' } }).catch((error) => {
      // Every release rejects unknown parameters, so an older node cannot mistake this for a real write.
      if (!(error instanceof RejectedError && error.rejectsParameter('dryRun'))) throw error
      throw new CommandError(`${api.url} is too old for this dry run. Nothing was changed. Update the node.`)
    })
    throw new DryRunFinished(report as DryRunReport)
  })
}
