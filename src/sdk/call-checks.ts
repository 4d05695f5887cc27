import { subjectWarning } from '../evaluation/model/intended-names.ts'
import type { Evaluation, EvaluationContext } from '../evaluation/model/model.ts'
import { createAttributeCheck } from './attribute-check.ts'
import type { ResultSource } from './result-source.ts'

interface Result extends Pick<Evaluation, 'subjectMissing'> {
  readonly value: unknown
  readonly variation: unknown
  readonly errorCode?: string | undefined
}

/** Programs can also create keys from the input of users. */
const mistakesMax = 100

/**
 * Makes a client warn, once each, about evaluations that will not work as intended. It patches the client's methods, so
 * production builds carry none of this. Only call it in development, so that bundlers can drop it.
 */
export function printMistakes(
  client: {
    evaluate(key: string, context?: EvaluationContext): Result
    /** The only user of a client whose flags a node evaluates. */
    readonly context?: EvaluationContext
  },
  source: ResultSource,
  valueOr: (value: unknown, fallback: unknown) => unknown,
): void {
  const evaluate = client.evaluate.bind(client)
  const printed = new Set<string>()
  const checkAttributes = createAttributeCheck(source, (text) => print(text, () => text))

  function print(mistake: string, text: () => string): void {
    if (printed.has(mistake) || printed.size === mistakesMax) return
    printed.add(mistake)
    try {
      console.warn(text())
    } catch {
      // Evaluation never throws, also for a fallback that is no JSON.
    }
  }

  /** A context can have any properties, also such that throw. */
  function checkContext(context: EvaluationContext | undefined): void {
    try {
      const warning = subjectWarning(context ?? {})
      if (warning !== undefined) print('context', () => `The flags client evaluated without a user: ${warning}.`)
      const { targetingKey: asked } = context ?? {}
      if (client.context && asked !== undefined && String(asked) !== String(client.context.targetingKey))
        print(
          'user',
          () =>
            `RemoteFlagsClient ignores the user "${asked}" of a call. Use setContext, or FlagsClient for many users.`,
        )
      checkAttributes(client.context ?? context)
    } catch {}
  }

  const checked = {
    evaluate(key: string, context?: EvaluationContext) {
      const result = evaluate(key, context)
      checkContext(context)
      if (result.errorCode === 'FLAG_NOT_FOUND') print(`missing ${key}`, () => `The flags client has no flag "${key}".`)
      if (result.subjectMissing)
        print(`unsplit ${key}`, () => `The percentage of "${key}" has no effect in a context without targetingKey.`)
      return result
    },

    getVariation: (key: string, context?: EvaluationContext) => checked.evaluate(key, context).variation,

    isEnabled(key: string, context?: EvaluationContext) {
      const { value } = checked.evaluate(key, context)
      if (typeof value === 'string')
        print(`switch ${key}`, () => `isEnabled("${key}") is ${value !== ''} for the text "${value}". Use getValue.`)
      return Boolean(value)
    },

    getValue(key: string, context?: EvaluationContext, fallback?: unknown) {
      const { value } = checked.evaluate(key, context)
      const returned = valueOr(value, fallback)
      if (value !== undefined && returned !== value) {
        print(`fallback ${key}`, () => {
          const types = `the value is ${JSON.stringify(value)}, and the fallback ${JSON.stringify(fallback)}`
          return `getValue("${key}") returns the fallback, because the types differ: ${types}.`
        })
      }
      return returned
    },
  }
  Object.assign(client, checked)
}
