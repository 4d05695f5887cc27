import { artifactsTable } from './artifacts.ts'
import { clientSizesTable } from './client-sizes.ts'
import { clientCostsTable, clientTimesTable, inProcessTable } from './clients.ts'
import { degradedTable } from './degraded.ts'
import { faultsTable } from './faults.ts'
import { growthTables, sizingTable } from './growth.ts'
import { impactTable } from './impact.ts'
import { languagesTable } from './languages.ts'
import { meshCostsTable, meshTimesTable } from './mesh.ts'
import { operationsTable } from './operations.ts'
import { latencyTable, nodeTable, peersTable } from './performance.ts'
import { readmeFigures } from './readme.ts'
import { crowdTable, regionsTable, scaleTable } from './scale.ts'
import { shapesTable, sizesTable, visitorsTable } from './shapes.ts'
import { smallTable, wearTable } from './small.ts'
import { stallsTable } from './stalls.ts'
import { testedClientsTable } from './tested-clients.ts'
import { turnsTable } from './turns.ts'
import { importWaitTable, writeRateTable } from './write-queue.ts'

/** The generated texts in documents. Each stands between the comments with its name. */
export const documents: readonly { readonly path: string; readonly name: string; readonly text: () => string }[] = [
  { path: 'README.md', name: 'numbers', text: readmeFigures },
  { path: 'docs/reference/performance.md', name: 'in process', text: inProcessTable },
  { path: 'docs/reference/performance.md', name: 'mesh times', text: meshTimesTable },
  { path: 'docs/reference/performance.md', name: 'turns', text: turnsTable },
  { path: 'docs/reference/performance.md', name: 'impact', text: impactTable },
  { path: 'docs/reference/performance.md', name: 'write rate', text: writeRateTable },
  { path: 'docs/reference/performance.md', name: 'import wait', text: importWaitTable },
  { path: 'docs/reference/performance.md', name: 'mesh costs', text: meshCostsTable },
  { path: 'docs/reference/performance.md', name: 'client times', text: clientTimesTable },
  { path: 'docs/reference/performance.md', name: 'client costs', text: clientCostsTable },
  { path: 'docs/reference/performance.md', name: 'latency', text: latencyTable },
  { path: 'docs/reference/performance.md', name: 'stalls', text: stallsTable },
  { path: 'docs/reference/performance.md', name: 'sizes', text: sizesTable },
  { path: 'bench/details.md', name: 'shapes', text: shapesTable },
  { path: 'bench/details.md', name: 'visitors', text: visitorsTable },
  { path: 'docs/reference/performance.md', name: 'peers', text: peersTable },
  { path: 'docs/reference/performance.md', name: 'node', text: nodeTable },
  { path: 'docs/reference/performance.md', name: 'artifacts', text: artifactsTable },
  { path: 'docs/reference/performance.md', name: 'crowd', text: crowdTable },
  { path: 'docs/reference/performance.md', name: 'sizing', text: sizingTable },
  { path: 'bench/details.md', name: 'growth', text: growthTables },
  { path: 'bench/details.md', name: 'operations', text: operationsTable },
  { path: 'docs/reference/performance.md', name: 'scale', text: scaleTable },
  { path: 'docs/reference/performance.md', name: 'regions', text: regionsTable },
  { path: 'docs/reference/performance.md', name: 'client sizes', text: clientSizesTable },
  { path: 'docs/reference/performance.md', name: 'faults', text: faultsTable },
  { path: 'docs/reference/performance.md', name: 'degraded', text: degradedTable },
  { path: 'docs/reference/performance.md', name: 'languages', text: languagesTable },
  { path: 'docs/reference/other-sdks.md', name: 'tested clients', text: testedClientsTable },
  { path: 'docs/guides/raspberry-pi.md', name: 'wear', text: wearTable },
  { path: 'docs/guides/raspberry-pi.md', name: 'small', text: smallTable },
]
