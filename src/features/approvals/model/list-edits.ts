import { sameJson } from '../../../evaluation/model/values/same-json.ts'

type Definitions = { readonly [name in 'before' | 'saved' | 'after']?: object | undefined }

/** Returns what a proposal's author changed, without the existing settings that go live with it. */
export function listEdits<Change extends Definitions>(changes: readonly Change[]): Change[] {
  return changes.flatMap((change) => {
    if (!change.saved) return [change]
    return sameJson(change.saved, change.after) ? [] : [{ ...change, before: change.saved }]
  })
}
