import { isUrgent } from './chat.ts'

/** Messages that a chat gets one by one. More become one summary. */
const separateMax = 5

/**
 * Selects the events for the next message of a chat, from those that are due. Slack accepts one message a second, so
 * emergencies come first, and a backlog becomes one message.
 */
export function chatTurn<Waiting extends { readonly body: string }>(due: readonly Waiting[]): readonly Waiting[] {
  const urgent = due.filter(({ body }) => isUrgent(body))
  const first = urgent.length > 0 ? urgent : due
  return first.length > separateMax ? first : first.slice(0, 1)
}
