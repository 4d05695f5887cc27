import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { startNode, uniqueCluster } from '../support/cluster/node-process.ts'

const docs = (name: string) => readFileSync(new URL(`../../docs/${name}`, import.meta.url), 'utf8')

const alerts = docs('../scripts/deploy/helm/flags-mesh/prometheus-rules.yaml')

test('each metric has a description, and the documentation, the dashboard and the alerts use only existing metrics', async () => {
  const node = await startNode({ dataDir: ':memory:', cluster: uniqueCluster() })
  const text = await (await fetch(`${node.url}/metrics`)).text()
  const metrics = [...text.matchAll(/^# HELP (\w+) (.*)$/gm)].map(([, name = '', help = '']) => ({ name, help }))
  const generic = metrics.filter(({ name, help }) => name === `flags_${help.replaceAll(' ', '_')}`)
  expect(metrics.length).toBeGreaterThan(100)
  expect(generic).toEqual([])

  const names = new Set(metrics.map(({ name }) => name))
  const used = [
    ...`${docs('reference/metrics.md')}${docs('grafana-dashboard.json')}${alerts}`.matchAll(
      /\b(?:flags|nodejs|process)_\w+/g,
    ),
  ].map(([name]) => name.replace(/^(flags_http_request_seconds)_(bucket|count|sum)$/, '$1'))
  expect(used.length).toBeGreaterThan(30)
  for (const name of used) expect(names).toContain(name)
})
