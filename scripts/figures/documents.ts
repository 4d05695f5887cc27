import { artifactsTable } from './artifacts.ts'
import { clientSizesTable } from './client-sizes.ts'
import { faultsTable } from './faults.ts'
import { growthTable, sizingTable } from './growth.ts'
import { languagesTable } from './languages.ts'
import { latencyTable, nodeTable, peersTable, shapesTable } from './performance.ts'
import { allFigures, readmeFigures } from './readme.ts'
import { crowdTable, regionsTable, scaleTable } from './scale.ts'
import { smallTable, wearTable } from './small.ts'
import { testedClientsTable } from './tested-clients.ts'

/** The generated texts in documents. Each stands between the comments with its name. */
export const documents: readonly { readonly path: string; readonly name: string; readonly text: () => string }[] = [
  { path: 'README.md', name: 'numbers', text: readmeFigures },
  { path: 'docs/performance.md', name: 'all', text: allFigures },
  { path: 'docs/performance.md', name: 'latency', text: latencyTable },
  { path: 'docs/performance.md', name: 'shapes', text: shapesTable },
  { path: 'docs/performance.md', name: 'peers', text: peersTable },
  { path: 'docs/performance.md', name: 'node', text: nodeTable },
  { path: 'docs/performance.md', name: 'artifacts', text: artifactsTable },
  { path: 'docs/performance.md', name: 'crowd', text: crowdTable },
  { path: 'docs/performance.md', name: 'sizing', text: sizingTable },
  { path: 'docs/performance.md', name: 'growth', text: growthTable },
  { path: 'docs/performance.md', name: 'scale', text: scaleTable },
  { path: 'docs/performance.md', name: 'regions', text: regionsTable },
  { path: 'docs/performance.md', name: 'client sizes', text: clientSizesTable },
  { path: 'docs/performance.md', name: 'faults', text: faultsTable },
  { path: 'docs/clients.md', name: 'languages', text: languagesTable },
  { path: 'docs/clients.md', name: 'tested clients', text: testedClientsTable },
  { path: 'docs/raspberry-pi.md', name: 'wear', text: wearTable },
  { path: 'docs/raspberry-pi.md', name: 'small', text: smallTable },
]
