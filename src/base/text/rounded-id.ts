const rounded = /^"?\d(?:[.,]\d+)?E\+\d{1,3}"?$/i

/** Returns the first of several users that a spreadsheet wrote as a rounded number, such as `1.75929E+17`. */
export function findRoundedId(users: readonly string[]): string | undefined {
  return users.find((user) => rounded.test(user.trim()))
}

/** Returns the first user if all are whole numbers with decimals, such as `1001.0`, as pandas writes them. */
export function findDecimalId(users: readonly string[]): string | undefined {
  return users.every((user) => /^"?\d+[.,]00?"?$/.test(user.trim())) ? users[0] : undefined
}
