import type { Json } from '../../evaluation/model/model.ts'

/**
 * Returns the attribute that `{"var": name}` reads, if our attribute of that name is the same. Names with a dot differ
 * if a context has an attribute of that exact name.
 */
export function readVarAttribute(expression: Json | undefined): string | undefined {
  if (typeof expression !== 'object' || expression === null || Array.isArray(expression)) return undefined
  const { var: name, ...others } = expression
  if (typeof name !== 'string' || Object.keys(others).length > 0) return undefined
  return /^[^.\\/$\p{Cc}]{1,256}$/u.test(name) && !(name in Object.prototype) ? name : undefined
}
