import { z } from 'zod'
import type { Json } from '../../../evaluation/model/model.ts'
import { findCommonType } from '../../../evaluation/model/values/typed-values.ts'
import { commandText } from '../command-text.ts'
import { defineWritingTool, key, namespace, reason } from '../tool.ts'

export const createFlag = defineWritingTool({
  name: 'create_flag',
  title: 'Create a flag',
  description:
    'Creates a disabled flag. Boolean flags have the variations on and off. Other types need variations, because only the user knows the values, and serve the first one.',
  input: z
    .strictObject({
      key,
      type: z
        .enum(['boolean', 'string', 'number', 'json'])
        .optional()
        .describe('Inferred from the variations by default'),
      variations: z.looseObject({}).optional().describe('Such as {"small": 10, "large": 50}'),
      description: z.string(),
      owner: z.string().optional(),
      expectedUntil: z.string().optional().describe('Expected removal date, such as 2027-03-31T00:00:00Z'),
      namespace,
      reason,
    })
    .refine(({ type = 'boolean', variations }) => type === 'boolean' || variations, {
      path: ['variations'],
      message: 'are required for flags of this type. Ask the user for the values if you do not know them',
    }),
  adds: true,
  async plan({ namespace, reason, ...flag }) {
    const { key, variations, description, owner, expectedUntil } = flag
    const type = flag.type ?? (variations && (findCommonType(Object.values(variations) as Json[]) ?? 'json'))
    const [first] = Object.keys(variations ?? {})
    const serving = first === undefined ? {} : { offVariation: first, fallthrough: { variation: first } }
    const named = Object.entries(variations ?? {}).map(
      ([name, value]) => `--variation=${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
    )
    const command = commandText(['create', key, ...named], { type, description, owner, namespace, reason })
    const dated = `${command} && ${commandText(['set', key, `expectedUntil=${expectedUntil}`], { namespace })}`
    return {
      flag: key,
      effect: `Create the flag ${key}, disabled`,
      request: {
        method: 'POST',
        path: '/flags',
        query: { namespace, reason },
        body: { ...flag, type, enabled: false, ...serving },
      },
      command: expectedUntil === undefined ? command : dated,
    }
  },
})
