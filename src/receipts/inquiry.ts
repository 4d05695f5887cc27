import { z } from 'zod'

const name = z.string().max(16)
const wallMs = z.number()

/**
 * A question about a client that goes to all nodes, because a load balancer can send the client's requests to any of
 * them. Each node responds with a list of numbers.
 */
export const inquiry = z.union([
  // How many streams has this program opened since that time? For a client's own id: 1 if it was heard from since.
  z.tuple([z.literal('streams'), name, wallMs]),
  // With program, poller, last poll and last unchanged poll: 1 if the node counts this client itself.
  z.tuple([z.literal('poll'), name, name, wallMs, wallMs]),
  // The same for a client that no longer counts: 1 if it is connected, was heard from since, or has said goodbye.
  z.tuple([z.literal('lost'), name, name, wallMs, wallMs]),
  // How many milliseconds ago did the last processes of this program report? At most that many.
  z.tuple([z.literal('reports'), name, z.int().min(1)]),
])
export type Inquiry = z.infer<typeof inquiry>

export function addUp(numbers: readonly number[] = []): number {
  return numbers.reduce((sum, number) => sum + number, 0)
}
