import { expect, test } from 'vitest'
import { describeConfig } from '../../src/config/config.ts'

/** Returns `docs/reference/settings.md`, made from the declarations. This test writes it with `npx vitest run -u`. */
function settingsPage(): string {
  const rows = [...describeConfig().matchAll(/^ {2}(--\S+(?: \S+)?)\s+(.*)\n +\[(.*?); default: (.*)\]$/gm)].map(
    ([, option = '', help = '', variables = '', preset = '']) => {
      const names = variables.split(', ').map((name) => `\`${name}\``)
      const cells = [`\`${option}\`<br>${names.join('<br>')}`, help, preset]
      return `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`
    },
  )
  return `# Node settings

You can pass each setting as an option to \`flags-mesh serve\` or as an environment variable. Options take precedence, and variables ending in \`_FILE\` read the value from a file. See [Go to production](../guides/go-to-production.md) for a recommended setup.

<!-- generated from the declarations -->

| Option, variable | Meaning | Default |
|---|---|---|
${rows.join('\n')}

<!-- end -->
`
}

test('the documentation has a page with all settings, made from their declarations', async () => {
  const page = settingsPage()
  expect(page.match(/^\| `--/gm)?.length).toBe(describeConfig().match(/^ {2}--/gm)?.length)
  await expect(page).toMatchFileSnapshot('../../docs/reference/settings.md')
})
