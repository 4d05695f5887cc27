/** Names of columns with users in exported tables, such as `user_id` and `E-mail address`. */
export const columnNames =
  /^(?:(?:(?:user|customer|account|member|targeting)[ _-]?)?(?:id|key)|users?|user[ _-]?name|e-?mail(?:[ _-]?address)?)$/i

/** Returns the first of several users that is probably the header of a column. */
export function findColumnName(users: readonly string[]): string | undefined {
  return users.length < 2 ? undefined : users.find((user) => columnNames.test(user))
}
