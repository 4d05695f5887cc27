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
  { path: 'bench/details.md', name: 'in process', text: inProcessTable },
  { path: 'docs/reference/performance.md', name: 'mesh times', text: meshTimesTable },
  { path: 'docs/reference/performance.md', name: 'turns', text: turnsTable },
  { path: 'bench/details.md', name: 'impact', text: impactTable },
  { path: 'bench/details.md', name: 'write rate', text: writeRateTable },
  { path: 'bench/details.md', name: 'import wait', text: importWaitTable },
  { path: 'bench/details.md', name: 'mesh costs', text: meshCostsTable },
  { path: 'bench/details.md', name: 'client times', text: clientTimesTable },
  { path: 'bench/details.md', name: 'client costs', text: clientCostsTable },
  { path: 'docs/reference/performance.md', name: 'latency', text: latencyTable },
  { path: 'bench/details.md', name: 'stalls', text: stallsTable },
  { path: 'docs/reference/performance.md', name: 'sizes', text: sizesTable },
  { path: 'bench/details.md', name: 'shapes', text: shapesTable },
  { path: 'bench/details.md', name: 'visitors', text: visitorsTable },
  { path: 'docs/reference/performance.md', name: 'peers', text: peersTable },
  { path: 'bench/details.md', name: 'node', text: nodeTable },
  { path: 'bench/details.md', name: 'artifacts', text: artifactsTable },
  { path: 'bench/details.md', name: 'crowd', text: crowdTable },
  { path: 'docs/reference/performance.md', name: 'sizing', text: sizingTable },
  { path: 'bench/details.md', name: 'growth', text: growthTables },
  { path: 'bench/details.md', name: 'operations', text: operationsTable },
  { path: 'bench/details.md', name: 'scale', text: scaleTable },
  { path: 'bench/details.md', name: 'regions', text: regionsTable },
  { path: 'docs/reference/performance.md', name: 'client sizes', text: clientSizesTable },
  { path: 'bench/details.md', name: 'faults', text: faultsTable },
  { path: 'bench/details.md', name: 'degraded', text: degradedTable },
  { path: 'docs/reference/performance.md', name: 'languages', text: languagesTable },
  { path: 'docs/reference/other-sdks.md', name: 'tested clients', text: testedClientsTable },
  { path: 'docs/guides/raspberry-pi.md', name: 'wear', text: wearTable },
  { path: 'docs/guides/raspberry-pi.md', name: 'small', text: smallTable },
]
