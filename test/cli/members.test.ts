import { expect, test } from 'vitest'
import { runCli } from '../../src/cli/cli.ts'
import { startFakeServer } from './fake-node.ts'
import { recordingTerminal } from './recording-terminal.ts'
import { temporaryFolder } from './temporary-folder.ts'

test('forget removes dead nodes by id, name or address', async () => {
  const member = (id: string, state: string) => ({ id, name: 'pi-3', address: `10.0.0.${id}:7946`, state })
  const mesh = { members: [member('1', 'dead'), member('2', 'alive'), member('3', 'dead')] }
  const node = await startFakeServer(({ method }) => (method === 'GET' ? [200, JSON.stringify(mesh)] : [204, '']))
  const env = { FLAGS_URL: node.url, XDG_CONFIG_HOME: temporaryFolder() }
  const rows = { 1: ['1'], 'pi-3': ['1', '3'], '10.0.0.3:7946': ['3'], unknown: ['unknown'] }
  for (const [named, removed] of Object.entries(rows)) {
    const { terminal, output } = recordingTerminal()
    const before = node.heard.length
    expect(await runCli(['forget', named], env, async () => undefined, terminal)).toBe(0)
    const deletions = node.heard.slice(before).filter(({ method }) => method === 'DELETE')
    expect(deletions.map(({ url }) => url?.split('/').at(-1))).toEqual(removed)
    expect(output.out).toBe(`Removed ${named} from the cluster.\n`)
  }
})
