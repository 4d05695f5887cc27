import { z } from 'zod'
import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import { type AgentApi, type AgentRequest, ApiRejection, segmentPath } from '../api.ts'
import { commandText } from '../command-text.ts'
import type { PlannedWrite } from '../confirmation.ts'
import { defineReadingTool, defineWritingTool, namespace, reason } from '../tool.ts'

const key = z.string().describe('Segment key')
const users = z.array(z.string()).optional()

export const getSegment = defineReadingTool({
  name: 'get_segment',
  title: 'Read a segment',
  description: "Returns the shared segment, or an environment's override.",
  input: z.strictObject({ key, namespace, environment: z.string().optional() }),
  list: 'included',
  read: ({ key, ...query }, api) => api.request({ method: 'GET', path: segmentPath(key), query }),
})

export const changeSegment = defineWritingTool({
  name: 'change_segment',
  title: 'Change a segment',
  description:
    "Adds and removes users in an environment's override, or promotes it. The environment default is the shared segment.",
  input: z.strictObject({
    key,
    add: users,
    remove: users,
    promoteTo: z.string().optional(),
    namespace,
    environment: z.string(),
    reason,
  }),
  async plan({ key, add = [], remove = [], promoteTo, ...query }, api) {
    const words = [...add.map((user) => `--add=${user}`), ...remove.map((user) => `--remove=${user}`)]
    if (promoteTo !== undefined) {
      if (words.length > 0)
        throw new ApiRejection({
          status: 400,
          code: 'MALFORMED',
          detail: 'Change the users first, and promote in a second call.',
        })
      return planPromotion(key, { ...query, to: promoteTo }, api)
    }
    return {
      kind: 'segment',
      flag: key,
      effect: `Change the segment ${key} in ${describeTarget(query.environment)}`,
      request: { method: 'POST', path: `${segmentPath(key)}/users`, query, body: { add, remove } },
      command: commandText(['segments', 'set', key, ...words], query),
    }
  },
})

async function planPromotion(
  key: string,
  query: NonNullable<AgentRequest['query']>,
  api: AgentApi,
): Promise<PlannedWrite> {
  const { namespace, environment, to } = query
  const { version } = await api.request({ method: 'GET', path: segmentPath(key), query: { namespace, environment } })
  return {
    kind: 'segment',
    flag: key,
    effect: `Promote the segment ${key} from ${environment} to ${describeTarget(to)}`,
    request: { method: 'POST', path: `${segmentPath(key)}/promote`, query, body: {}, ifMatch: String(version) },
    command: commandText(['segments', 'promote', key], query),
  }
}

function describeTarget(environment = defaultEnvironment): string {
  return environment === defaultEnvironment ? 'all environments without an override' : environment
}
