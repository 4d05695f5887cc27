import { join } from 'node:path'
import { programOf } from './launch.ts'

/** The bundled server, as in the npm package and in easy_cluster.sh. It starts in half the time. */
export const builtServer = programOf(join(import.meta.dirname, '../../..'))
