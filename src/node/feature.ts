import type { Now } from '../base/clock.ts'
import type { Catalog } from '../catalog/ports.ts'
import type { HttpFeature } from '../http/services.ts'

/** What a feature can use. Each feature picks the services that it needs. */
export interface NodeServices {
  readonly catalog: Catalog
  readonly now: () => Now
}

/** What a feature adds to a node. Its tables and write policies go directly to the catalog. */
export type Feature = HttpFeature
