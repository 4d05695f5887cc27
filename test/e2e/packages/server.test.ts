import { join } from 'node:path'
import { expect, test } from 'vitest'
import { whenReady } from '../../support/cluster/launch.ts'
import { emptyProject, install, launch, run, tarballOf } from './empty-project.ts'

const quiet = ['--host', '127.0.0.1', '--port', '0', '--mesh-port', '0', '--multicast', 'off']

test('the packed server starts in an empty project, keeps flags on its disk, and answers', async () => {
  const folder = emptyProject()
  await install(folder, tarballOf('flags-mesh'))
  // No dependency is missing or has a conflicting version.
  expect(await run(folder, 'npm', 'ls', '--all')).toMatchObject({ code: 0, err: '' })

  const command = join(folder, 'node_modules/.bin/flags-mesh')
  const node = await whenReady(launch(folder, command, ...quiet, '--data-dir', join(folder, 'data')))
  // A worker thread parses YAML. Its file must be in the package too.
  const imported = await fetch(`${node.url}/import`, {
    method: 'POST',
    headers: { 'content-type': 'application/yaml' },
    body: 'flags:\n  - key: new-checkout\n    enabled: true\n    fallthrough: { variation: on }\n',
  })
  expect(imported.status).toBe(200)
  const response = await fetch(`${node.url}/flags/new-checkout/evaluate?user_id=user-1`)
  expect(await response.json()).toMatchObject({ enabled: true, variation: 'on' })
  for (const path of ['/docs', '/openapi.json', '/schema/flag.json', '/metrics'])
    expect((await fetch(node.url + path)).status, path).toBe(200)
  // Tools send requests within the process, which no other feature does.
  const agent = await fetch(`${node.url}/mcp`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', accept: 'application/json, text/event-stream' },
    body: JSON.stringify({
      jsonrpc: '2.0',
      id: 1,
      method: 'tools/call',
      params: { name: 'find_flags', arguments: {} },
    }),
  })
  expect(await agent.text()).toContain('new-checkout')
  const page = await fetch(node.url, { headers: { accept: 'text/html' } })
  expect(page.headers.get('content-type')).toContain('text/html')

  for (const language of ['python', 'go']) {
    const archive = await fetch(`${node.url}/clients/${language}.tar.gz`)
    expect(archive.headers.get('content-type')).toBe('application/gzip')
  }

  const program = emptyProject()
  await install(program, `${node.url}/client.tgz`)
  const use = `import { FlagsClient } from 'flags-mesh-client'
    const flags = await FlagsClient.connect({ urls: ['${node.url}'] })
    console.log(flags.isEnabled('new-checkout', { targetingKey: 'user-1' }))
    await flags.close()`
  expect(await run(program, process.execPath, '--input-type=module', '--eval', use)).toMatchObject({ out: 'true\n' })
  expect(await node.end('SIGTERM')).toBe(0)
})
