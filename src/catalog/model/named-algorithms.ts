import type { FlagDefinition, Rollout, Serve, Targeting } from '../../evaluation/model/model.ts'

/*
 * In a stored flag, a percentage without an algorithm uses ours. In a request, it uses the default of the namespace.
 * So exports name ours, and imports remove that name again, which leaves an imported export unchanged.
 */

export function withNamedAlgorithms<Flag extends FlagDefinition>(flag: Flag): Flag {
  return mapRollouts(flag, undefined, (rollout) => ({ ...rollout, algorithm: rollout.algorithm ?? 'flags' }))
}

/** Keeps the name of our algorithm only where the stored flag has it. */
export function withImpliedAlgorithms(flag: FlagDefinition, stored: FlagDefinition | undefined): FlagDefinition {
  return mapRollouts(flag, stored, (rollout, former) => {
    const { algorithm, ...implied } = rollout
    return algorithm === 'flags' && former?.algorithm !== 'flags' ? implied : rollout
  })
}

/** `change` also receives the percentage in the same place of `other`. */
function mapRollouts<Flag extends FlagDefinition>(
  flag: Flag,
  other: FlagDefinition | undefined,
  change: (rollout: Rollout, counterpart: Rollout | undefined) => Rollout,
): Flag {
  function mapServe(serve: Serve, counterpart: Serve | undefined): Serve {
    if (!('rollout' in serve)) return serve
    return {
      ...serve,
      rollout: change(serve.rollout, counterpart && 'rollout' in counterpart ? counterpart.rollout : undefined),
    }
  }

  function mapTargeting<Settings extends Targeting>(settings: Settings, counterpart: Targeting = {}): Settings {
    const { rules, fallthrough } = settings
    return {
      ...settings,
      ...(rules && {
        rules: rules.map((rule, i) => ({ ...rule, serve: mapServe(rule.serve, counterpart.rules?.[i]?.serve) })),
      }),
      ...(fallthrough && { fallthrough: mapServe(fallthrough, counterpart.fallthrough) }),
    }
  }

  const environments = Object.entries(flag.environments ?? {}).map(([name, settings]) => [
    name,
    mapTargeting(settings, other?.environments?.[name]),
  ])
  return { ...mapTargeting(flag, other), ...(flag.environments && { environments: Object.fromEntries(environments) }) }
}
