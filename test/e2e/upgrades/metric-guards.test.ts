import { expect, test } from 'vitest'
import { runCli } from '../../../src/cli/cli.ts'
import { recordingTerminal } from '../../cli/recording-terminal.ts'
import { ask, convergence, meshOf } from '../../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { startFakePrometheus } from '../../support/fake-prometheus.ts'
import { buildRelease } from './earlier-programs.ts'

test.each(['508efdd', '4fd14aef', '4f12300c'])('a node of %s leaves metric guards to newer nodes', async (release) => {
  const prometheus = await startFakePrometheus()
  const [cluster, args] = [uniqueCluster(), ['--multicast', 'off']]
  const old = await startNode({ dataDir: makeDirectory(), cluster, args, program: buildRelease(release) })
  const seeds = ['--seeds', (await meshOf(old)).members[0]?.address ?? '']
  const env = { FLAGS_PROMETHEUS_URL: prometheus.url }
  const current = await startNode({ dataDir: makeDirectory(), cluster, env, args: [...args, ...seeds] })
  const XDG_CONFIG_HOME = makeDirectory()
  async function run({ url }: { readonly url: string }, line: string) {
    await convergence([old, current])
    const { terminal, output } = recordingTerminal()
    await runCli(line.split(' '), { FLAGS_URL: url, XDG_CONFIG_HOME }, async () => undefined, terminal)
    return output.out + output.err
  }
  await run(current, 'create pay')
  await expect.poll(() => run(current, 'members')).toContain('earlier release')
  expect(await run(old, 'release pay --stop-if errors>0.02')).toContain('too old for --stop-if')
  expect(await run(current, 'release pay --min-users 1 --stop-if errors>0.02')).toContain('guards are not checked')
  const readVersion = async () => (await ask(current, 'GET', '/flags/pay'))?.body.version
  const version = await readVersion()
  await run(current, 'release pay --next')
  // The old node sees no step that it could take, and cannot get one from the history either.
  expect(await run(old, `rollback pay ${version}`)).toContain('stopIf')
  await run(old, `undo ${await readVersion()}`)
  expect(await run(old, 'rollouts')).toMatch(/^pay +default +On for 25% +none /m)

  for (const line of ['set pay owner=shop', 'off pay', 'on pay']) await run(old, line)
  expect(await run(current, 'guards pay')).toContain('errors > 0.02')
  await run(old, 'rollout pay 30')
  expect(await run(current, 'release pay --resume')).toContain('turn off if errors > 0.02')
  prometheus.value = '1'
  await expect.poll(() => run(old, 'list'), { interval: 1_000 }).toMatch(/^pay +boolean +Off/m)
})
