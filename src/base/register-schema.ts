const decoder = new TextDecoder()
/** Values start with their envelope in JSON, and this with the schema. */
const beginning = new TextEncoder().encode('{"schema":')
const zero = 0x30
const nine = 0x39
const comma = 0x2c

/** Returns the schema of a register value, or 0 if it has none. Usually reads only the start. */
export function readRegisterSchema(value: Uint8Array): number {
  const digit = value[beginning.length] ?? 0
  const isUsual = value[beginning.length + 1] === comma && beginning.every((byte, index) => value[index] === byte)
  if (isUsual && digit >= zero && digit <= nine) return digit - zero
  return value[0] === beginning[0] ? schemaOfJson(decoder.decode(value)) : 0
}

function schemaOfJson(text: string): number {
  try {
    const schema: unknown = JSON.parse(text)?.schema
    return Number.isInteger(schema) ? (schema as number) : 0
  } catch {
    return 0
  }
}
