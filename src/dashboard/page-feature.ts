import { type ComponentType, createContext } from 'preact'
import { useContext } from 'preact/hooks'
import type { Role } from '../base/roles.ts'
import type { Flag } from './api/types.ts'
import type { IconName } from './components/icon.tsx'
import type { paths } from './screens/paths.ts'
import type { ResponseState } from './state/use-response.ts'
import type { texts } from './texts.ts'

/**
 * What a feature adds to the dashboard. This object and its static imports end up in the entry bundle, so components
 * come from `load`.
 */
export interface PageFeature {
  readonly screens?: readonly FeatureScreen[]
  readonly flagTabs?: readonly FlagTab[]
  readonly panels?: readonly FeaturePanel[]
  readonly usage?: UsageSource
  readonly useGuards?: UseGuards
}

export interface Lazy<Props = object> {
  /** Runs after the list of flags is visible. */
  load(): Promise<ComponentType<Props>>
}

/** A screen, with its entry in the side bar and in the search. */
export interface FeatureScreen extends Lazy {
  readonly path: string
  /** The screen of one item, at `PATH/:id`. */
  readonly item?: Lazy
  readonly label: string
  readonly icon: IconName
  readonly group: keyof typeof texts.groups
  /** The screen of the core whose entry follows. By default, the entry is the last of its group. */
  readonly before?: keyof typeof paths
  /** The minimum role. Keys with a lower role do not see the entry. */
  readonly role?: Role
  /** True for screens that are empty without flags. The search always has them. */
  readonly needsFlags?: boolean
  /** Returns false to hide the entry in the side bar. Can read signals. */
  isShown?(): boolean
  /** Returns the number of items that wait for the user. Can read signals. */
  pendingCount?(): number
}

export interface FlagProps {
  readonly flag: Flag
}

/** A tab on the flag page. Feature tabs appear between History and JSON, in list order. */
export interface FlagTab extends Lazy<FlagProps> {
  /** The last part of its URL. */
  readonly name: string
  readonly label: string
}

/** The panel slots, and the props that each passes to its components. */
export interface PanelProps {
  /** Next to the kill switch of a flag, and next to a rollout without a schedule. */
  readonly 'flag actions': FlagProps
  /** Below the default rule. While a release is running, this replaces the slider. */
  readonly release: FlagProps
  /** Among the buttons that add settings to the targeting. */
  readonly offers: FlagProps
  /** Below the schedules on the tab Targeting. */
  readonly targeting: FlagProps
  /** At the end of the line about a stopped rollout. */
  readonly stop: FlagProps & { readonly environment: string }
  /** Below the results on the Experiment tab. */
  readonly experiment: FlagProps
  /** Above the tabs of a flag. */
  readonly 'flag header': FlagProps
  /** Below the schedule of a running rollout. */
  readonly rollout: FlagProps
  /** Above the comparison of environments. */
  readonly environments: object
  /** On every screen, for dialogs. */
  readonly overlay: object
}

/** A panel that a feature adds to a core page. */
export type FeaturePanel = {
  [Place in keyof PanelProps]: Lazy<PanelProps[Place]> & {
    readonly place: Place
    /** Panels with a lower number come first. The default is 0. */
    readonly order?: number
  }
}[keyof PanelProps]

/** Evaluations per hour, by flag key. */
export type Day = ReadonlyMap<string, readonly number[]>

/** The reasons why a flag can be removed. */
export interface Staleness {
  readonly reasons: readonly (keyof typeof texts.staleReasons)[]
  /** The variation that all users received. */
  readonly variation?: string | undefined
}

type Loaded<T> = Omit<ResponseState<T>, 'again'>

/** Hooks that supply evaluation counts to the core pages. Without them, no counts are shown. */
export interface UsageSource {
  /** Returns the last day in an environment, or in all for ''. `partial` is true if some counts are missing. */
  useDay(environment: string): Loaded<Day> & { readonly partial?: true | undefined }
  /** Returns the evaluations of a flag. Loads them again when `version` changes. */
  useFlagUsage(
    flag: Flag,
    query: { readonly environment: string; readonly from?: string },
    version?: unknown,
  ): Loaded<{
    readonly evaluations: number
    readonly clients: readonly string[]
    readonly services?: readonly string[]
  }>
  /** Returns the stale flags of the namespace, by key. */
  useStaleFlags(): Loaded<ReadonlyMap<string, Staleness>>
  /** The path of the screen that lists the stale flags. */
  readonly stalePath: string
}

/** What a guard has seen, with the class of its badge. */
export interface GuardBadge {
  readonly text: string
  readonly tone: '' | 'warn' | 'bad'
}

/** What the nodes have seen of a rollout. */
export interface Evidence {
  readonly badges: readonly GuardBadge[]
  /** What its next step waits for. */
  readonly waiting: string | undefined
}

/** Returns the evidence in an environment, by flag key. */
export type UseGuards = (environment: string) => Loaded<ReadonlyMap<string, Evidence>>

/** What all features add to the page. */
export interface Features {
  readonly screens: readonly FeatureScreen[]
  readonly flagTabs: readonly FlagTab[]
  readonly panels: readonly FeaturePanel[]
  /** Constant, so components can call its hooks conditionally. */
  readonly usage?: UsageSource | undefined
  readonly useGuards?: UseGuards | undefined
}

/** Features import core components, so the core gets the features from `App` to avoid an import cycle. */
export const FeaturesContext = createContext<Features>({ screens: [], flagTabs: [], panels: [] })

export function useFeatures(): Features {
  return useContext(FeaturesContext)
}
