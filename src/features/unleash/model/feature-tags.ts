/** Properties of a feature that do not affect evaluations. Stored as tags, from which exports restore them. */
export interface FeatureNotes {
  readonly type: string
  readonly project: string
  readonly stale: boolean
  /** SDKs emit an event for each evaluation of the feature. */
  readonly impressionData: boolean
}

type Notes = { readonly [name in keyof FeatureNotes]?: FeatureNotes[name] | null | undefined }

export function notesToTags({ project, type, stale, impressionData }: Notes): string[] {
  return [
    ...(project ? [`project:${project}`] : []),
    ...(type ? [`type:${type}`] : []),
    ...(stale ? ['stale'] : []),
    ...(impressionData ? ['impressionData'] : []),
  ]
}

/** `project` applies to features without a project tag. */
export function tagsToNotes(tags: readonly string[] = [], project = 'default'): FeatureNotes {
  const named = (name: string) => tags.find((tag) => tag.startsWith(`${name}:`))?.slice(name.length + 1)
  return {
    type: named('type') ?? 'release',
    project: named('project') ?? project,
    stale: tags.includes('stale'),
    impressionData: tags.includes('impressionData'),
  }
}
