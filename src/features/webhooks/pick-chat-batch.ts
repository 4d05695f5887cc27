import { isUrgent } from './chat.ts'

/** Messages that a chat gets one by one. More become one summary. */
const separateMax = 5

/**
 * Picks the due events for a chat's next message. Slack accepts one message per second, so emergencies go first and a
 * backlog is combined into one message.
 */
export function pickChatBatch<Waiting extends { readonly body: string }>(due: readonly Waiting[]): readonly Waiting[] {
  const urgent = due.filter(({ body }) => isUrgent(body))
  const first = urgent.length > 0 ? urgent : due
  return first.length > separateMax ? first : first.slice(0, 1)
}
