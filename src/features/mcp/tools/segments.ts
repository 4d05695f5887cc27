import { z } from 'zod'
import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import { segmentPath } from '../api.ts'
import { commandText } from '../command-text.ts'
import { namespace, readingTool, reason, writingTool } from '../tool.ts'

const key = z.string().describe('Segment key')
const users = z.array(z.string()).optional()

export const getSegment = readingTool({
  name: 'get_segment',
  title: 'Read a segment',
  description: "Returns the shared segment, or an environment's override.",
  input: z.strictObject({ key, namespace, environment: z.string().optional() }),
  list: 'included',
  read: ({ key, ...query }, api) => api.request({ method: 'GET', path: segmentPath(key), query }),
})

export const changeSegment = writingTool({
  name: 'change_segment',
  title: 'Change a segment',
  description: "Adds and removes users in one environment's override. default changes the shared segment.",
  input: z.strictObject({ key, add: users, remove: users, namespace, environment: z.string(), reason }),
  async plan({ key, add = [], remove = [], ...query }) {
    const words = [...add.map((user) => `--add=${user}`), ...remove.map((user) => `--remove=${user}`)]
    return {
      kind: 'segment',
      flag: key,
      effect: `Change the segment ${key} in ${describeTarget(query.environment)}`,
      request: { method: 'POST', path: `${segmentPath(key)}/users`, query, body: { add, remove } },
      command: commandText(['segments', 'set', key, ...words], query),
    }
  },
})

export const promoteSegment = writingTool({
  name: 'promote_segment',
  title: 'Promote a segment',
  description: "Makes an environment's override the shared segment, or copies it to the environment `to`.",
  input: z.strictObject({ key, namespace, environment: z.string(), to: z.string().optional(), reason }),
  async plan({ key, ...query }, api) {
    const { namespace, environment, to } = query
    const { version } = await api.request({ method: 'GET', path: segmentPath(key), query: { namespace, environment } })
    return {
      kind: 'segment',
      flag: key,
      effect: `Promote the segment ${key} from ${environment} to ${describeTarget(to)}`,
      request: { method: 'POST', path: `${segmentPath(key)}/promote`, query, body: {}, ifMatch: String(version) },
      command: commandText(['segments', 'promote', key], query),
    }
  },
})

function describeTarget(environment = defaultEnvironment): string {
  return environment === defaultEnvironment ? 'all environments without an override' : environment
}
