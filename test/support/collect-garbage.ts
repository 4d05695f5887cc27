import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

setFlagsFromString('--expose-gc')
/** Runs a full garbage collection. */
export const collectGarbage: () => void = runInNewContext('gc')
// While an option differs from the start, V8 rejects the compile cache for all later test files of this process.
setFlagsFromString('--no-expose-gc')
