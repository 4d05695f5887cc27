import type { Feature, NodeServices } from '../node/feature.ts'
import { alerts } from './alerts/index.ts'
import { approvalsFeature } from './approvals/index.ts'
import { codegen } from './codegen/index.ts'
import { defaultAlgorithms } from './default-algorithms/index.ts'
import { experiments } from './experiments/index.ts'
import { flagd } from './flagd/index.ts'
import { freezes } from './freezes/index.ts'
import { goff } from './goff/index.ts'
import { keyPatterns } from './key-patterns/index.ts'
import { launchDarkly } from './launchdarkly/index.ts'
import { mcp } from './mcp/index.ts'
import { releasesFeature } from './releases/index.ts'
import { signInFeature } from './sign-in/index.ts'
import { unleash } from './unleash/index.ts'
import { usageFeature } from './usage/index.ts'
import { userRemoval } from './user-removal/index.ts'
import { webhooks } from './webhooks/index.ts'

/** Creates the features of a node. A feature that needs another one receives it as an argument. */
export function createFeatures(node: NodeServices) {
  const signIn = signInFeature(node)
  const approvals = approvalsFeature(node, signIn.grants)
  const usage = usageFeature(node)
  const outcomes = experiments(node, usage.counts)
  const releases = releasesFeature(node, outcomes)
  return {
    signIn,
    approvals,
    freezes: freezes(node),
    keyPatterns: keyPatterns(node),
    defaultAlgorithms: defaultAlgorithms(node),
    usage,
    experiments: outcomes,
    releases,
    webhooks: webhooks(node, {
      expiredProposals: approvals.proposals.expired,
      proposedChanges: approvals.proposals.pendingChanges,
      warnOfDeletions: usage.warnOfDeletions,
      staleFlags: usage.staleFlags,
      waitingReleases: (nowMs) => releases.waiting.list(nowMs),
    }),
    alerts: alerts(node),
    userRemoval: userRemoval(async (permissions) =>
      (await approvals.proposals.list()).filter((one) => approvals.proposals.covers(permissions, one)),
    ),
    codegen,
    mcp,
    flagd: flagd(node),
    unleash,
    goff,
    launchDarkly,
  } satisfies Record<string, Feature>
}
