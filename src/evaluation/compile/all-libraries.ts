import { hash } from '../../base/hashing/node-crypto.ts'
import * as ipaddr from './conditions/addresses.ts'
import * as re2 from './conditions/patterns.ts'
import * as semver from './conditions/versions.ts'
import { provideLibraries } from './libraries.ts'
import * as splits from './serve/split.ts'
import * as timeWindows from './time/time-window.ts'
import { jsonLogic } from './vendors/json-logic.ts'
import { vendorRules } from './vendors/vendor-rules.ts'

/** Loads all libraries synchronously, for the server. */
export function provideAllLibraries(): void {
  const sha1 = (text: string) => hash('sha1', text)
  provideLibraries({
    re2,
    semver,
    ipaddr,
    jsonLogic,
    foreign: vendorRules,
    timeWindows,
    splits,
    sha1,
  })
}
