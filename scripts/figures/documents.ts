import { artifactsTable } from './artifacts.ts'
import { clientSizesTable } from './client-sizes.ts'
import { clientCostsTable, clientTimesTable, inProcessTable } from './clients.ts'
import { faultsTable } from './faults.ts'
import { growthTables, sizingTable } from './growth.ts'
import { languagesTable } from './languages.ts'
import { meshCostsTable, meshTimesTable } from './mesh.ts'
import { latencyTable, nodeTable, nodeTimesTable, peersTable, shapesTable } from './performance.ts'
import { readmeFigures } from './readme.ts'
import { crowdTable, regionsTable, scaleTable } from './scale.ts'
import { smallTable, wearTable } from './small.ts'
import { testedClientsTable } from './tested-clients.ts'
import { turnsTable } from './turns.ts'

/** The generated texts in documents. Each stands between the comments with its name. */
export const documents: readonly { readonly path: string; readonly name: string; readonly text: () => string }[] = [
  { path: 'README.md', name: 'numbers', text: readmeFigures },
  { path: 'docs/performance.md', name: 'node times', text: nodeTimesTable },
  { path: 'docs/performance.md', name: 'in process', text: inProcessTable },
  { path: 'docs/performance.md', name: 'mesh times', text: meshTimesTable },
  { path: 'docs/performance.md', name: 'turns', text: turnsTable },
  { path: 'docs/performance.md', name: 'mesh costs', text: meshCostsTable },
  { path: 'docs/performance.md', name: 'client times', text: clientTimesTable },
  { path: 'docs/performance.md', name: 'client costs', text: clientCostsTable },
  { path: 'docs/performance.md', name: 'latency', text: latencyTable },
  { path: 'docs/performance.md', name: 'shapes', text: shapesTable },
  { path: 'docs/performance.md', name: 'peers', text: peersTable },
  { path: 'docs/performance.md', name: 'node', text: nodeTable },
  { path: 'docs/performance.md', name: 'artifacts', text: artifactsTable },
  { path: 'docs/performance.md', name: 'crowd', text: crowdTable },
  { path: 'docs/performance.md', name: 'sizing', text: sizingTable },
  { path: 'docs/performance.md', name: 'growth', text: growthTables },
  { path: 'docs/performance.md', name: 'scale', text: scaleTable },
  { path: 'docs/performance.md', name: 'regions', text: regionsTable },
  { path: 'docs/performance.md', name: 'client sizes', text: clientSizesTable },
  { path: 'docs/performance.md', name: 'faults', text: faultsTable },
  { path: 'docs/performance.md', name: 'languages', text: languagesTable },
  { path: 'docs/other-sdks.md', name: 'tested clients', text: testedClientsTable },
  { path: 'docs/raspberry-pi.md', name: 'wear', text: wearTable },
  { path: 'docs/raspberry-pi.md', name: 'small', text: smallTable },
]
