import type { ComponentType } from 'preact'
import type { Role } from '../../base/roles.ts'
import type { IconName } from '../components/icon.tsx'
import type { paths } from './paths.ts'

/** A screen of a feature, with its entry in the side bar and in the search. */
export interface FeatureScreen {
  readonly path: string
  readonly label: string
  readonly icon: IconName
  /** The screen of the core whose entry follows. */
  readonly before: keyof typeof paths
  /** The minimum role. Keys with a lower role do not see the entry. */
  readonly role?: Role
  /** Runs after the list of flags is visible. */
  load(): Promise<ComponentType>
}
