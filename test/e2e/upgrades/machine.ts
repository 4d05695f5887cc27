import { freeTcpPort, freeUdpPort } from '../../../scripts/cluster/free-ports.ts'
import { type EvaluationLoad, startEvaluations } from '../../support/cluster/evaluation-load.ts'
import { makeDirectory, type NodeProcess, startNode } from '../../support/cluster/node-process.ts'

/** One machine of the mesh. Its directory and its ports outlive its nodes. */
interface Machine {
  readonly start: (program?: string) => Promise<NodeProcess>
  node: NodeProcess
  evaluations: EvaluationLoad
}

/** Starts a node of this release, or another program. */
export async function startMachine(cluster: string, env: NodeJS.ProcessEnv, program?: string): Promise<Machine> {
  const dataDir = makeDirectory()
  const args = ['--port', String(await freeTcpPort()), '--mesh-port', String(await freeUdpPort())]
  const start = (other?: string) => startNode({ dataDir, cluster, args, env, ...(other && { program: other }) })
  return { start, node: await start(program), evaluations: startEvaluations([], '') }
}
