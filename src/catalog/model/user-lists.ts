/** Characters of the user list in one part, at most three bytes each. */
export const partCharactersMax = 250_000
/** Characters of a part that receives single users: 410 UUIDs. The audit log stores the part with each of them. */
const partCharactersMin = 16_000
/** A bulk addition is spread over this many parts, so that removing one user later is still a small write. */
const partsAtOnce = 16
/**
 * Caps the number of small parts. An evaluation checks each one, and older releases spend one of Unleash's 100
 * strategies on each.
 */
const smallPartsMax = 96
/** Factor by which insertions can enlarge a part before a replacement divides the whole list again. */
const unevenFactorMax = 4

type Users = readonly string[]

export interface UsersChange {
  readonly add: Users
  /** Takes precedence over `add`. */
  readonly remove: Users
}

/** Returns the characters of users in a list, with quotes and commas. */
export function countCharacters(users: Users = []): number {
  return users.reduce((sum, user) => sum + user.length + 3, 0)
}

/** Returns an upper limit of the lists that `withUsers` appends for these users. */
export function newListsMax(users: Users): number {
  // Two neighbours together exceed the capacity of one.
  return (
    2 *
      Math.max(
        Math.min(partsAtOnce, Math.ceil(countCharacters(users) / partCharactersMin)),
        Math.ceil(countCharacters(users) / partCharactersMax),
      ) +
    2
  )
}

function chooseCapacity(users: Users): number {
  return Math.min(partCharactersMax, Math.max(partCharactersMin, countCharacters(users) / partsAtOnce))
}

/**
 * Returns the lists of the parts of a segment after a change. Unchanged lists stay the same arrays. New users go to the
 * end, or with many parts to the shortest one.
 */
export function withUsers(lists: readonly Users[], { add, remove }: UsersChange): readonly Users[] {
  const removed = new Set(remove)
  const added = new Set(add).difference(removed)
  const next = lists.map((users) => {
    let hasRemoved = false
    for (const user of users) {
      if (added.size > 0) added.delete(user)
      hasRemoved ||= removed.size > 0 && removed.has(user)
    }
    return hasRemoved ? users.filter((user) => !removed.has(user)) : users
  })
  if (added.size === 0) return next
  const hasMany = next.length >= smallPartsMax
  const capacity = hasMany ? partCharactersMax : chooseCapacity([...added])
  const lengths = next.map(({ length }) => length)
  let index = hasMany ? lengths.indexOf(Math.min(...lengths)) : Math.max(0, next.length - 1)
  let list = [...(next[index] ?? [])]
  let characters = countCharacters(list)
  for (const user of added) {
    const more = countCharacters([user])
    if (characters > 0 && characters + more > capacity) {
      index = next.length
      list = []
      characters = 0
    }
    list.push(user)
    next[index] = list
    characters += more
  }
  return next
}

/**
 * Returns lists that have exactly these users in their order, and differ little from `lists`: each ends with the last
 * of its users that stays. Divides the users again if that gives uneven lists. Returns at least as many lists.
 */
export function withOrderedUsers(lists: readonly Users[], users: Users): readonly Users[] {
  const positions = new Map(users.map((user, index) => [user, index]))
  let end = 0
  const kept = lists.map((list) => {
    const start = end
    const last = list.findLast((user) => positions.has(user))
    if (last !== undefined) end = Math.max(end, (positions.get(last) as number) + 1)
    return users.slice(start, end)
  })
  const next = withUsers(kept, { add: users.slice(end), remove: [] })
  const charactersMax = Math.min(partCharactersMax, unevenFactorMax * chooseCapacity(users))
  const isEven = next.every((list) => countCharacters(list) <= charactersMax)
  if (isEven && next.flat().every((user, index) => user === users[index])) return next
  const divided = withUsers([], { add: users, remove: [] })
  return [...divided, ...lists.slice(divided.length).map(() => [])]
}
