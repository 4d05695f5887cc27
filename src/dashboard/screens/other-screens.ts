/** The screens that the page loads after the list of flags. */

export { AuditScreen } from './audit.tsx'
export { ConflictsScreen } from './conflicts.tsx'
export { EnvironmentsScreen } from './environments/environments.tsx'
export { FlagScreen } from './flag/flag.tsx'
export { SaveBar } from './flag/save-bar.tsx'
export { ImportScreen } from './import/import.tsx'
export { KeysScreen } from './keys/keys.tsx'
export { MeshScreen } from './mesh/mesh.tsx'
export { RolloutScreen } from './rollouts/rollout.tsx'
export { RolloutsScreen } from './rollouts/rollouts.tsx'
export { SegmentsScreen } from './segments/segments.tsx'
export { UserScreen } from './user/user.tsx'
