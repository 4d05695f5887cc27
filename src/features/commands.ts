import type { AddCommands, CommandGroup } from '../cli/connection/session.ts'
import type { ImportSource } from '../cli/connection/vendor-server.ts'
import { addProposalCommands, addProtectCommand } from './approvals/cli.ts'
import { addTypesCommand } from './codegen/cli/types.ts'
import { addDefaultAlgorithmCommand } from './default-algorithms/cli.ts'
import { addExperimentCommand } from './experiments/cli/experiment.ts'
import { addFloodCommand } from './flood/cli/flood.ts'
import { addFreezeCommand } from './freezes/cli.ts'
import { addKeyPatternCommand } from './key-patterns/cli.ts'
import { launchDarklySource } from './launchdarkly/cli.ts'
import { addMcpCommand } from './mcp/cli.ts'
import { addGuardCommands } from './releases/cli/guards.ts'
import { addReleaseCommand } from './releases/cli/release.ts'
import { addRolloutsCommand } from './releases/cli/rollouts.ts'
import { addPeopleCommands } from './sign-in/cli.ts'
import { unleashSource } from './unleash/cli.ts'
import { addStaleCommand } from './usage/cli/stale.ts'
import { addUsageCommand } from './usage/cli/usage.ts'
import { addUserCommand } from './user-removal/cli.ts'
import { addWebhookCommands } from './webhooks/cli.ts'

/** The features' commands by group, in `--help` order. */
export const featureCommands: Readonly<Record<CommandGroup, readonly AddCommands[]>> = {
  flags: [],
  releases: [addReleaseCommand, addRolloutsCommand, addGuardCommands, addExperimentCommand],
  targeting: [addUserCommand],
  history: [addUsageCommand, addStaleCommand],
  integrations: [addDefaultAlgorithmCommand, addTypesCommand, addWebhookCommands, addMcpCommand],
  access: [addPeopleCommands, addProtectCommand, addProposalCommands, addFreezeCommand, addKeyPatternCommand],
  nodes: [addFloodCommand],
}

/** The servers from which `import --from` reads, in the order of `--help`. */
export const importSources: readonly ImportSource[] = [unleashSource, launchDarklySource]
