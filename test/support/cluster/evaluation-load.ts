import { setTimeout as delay } from 'node:timers/promises'

/** The results of an evaluation load. */
export interface EvaluationReport {
  readonly asked: number
  /** One sentence for each evaluation that failed or timed out. */
  readonly failures: readonly string[]
}

export interface EvaluationLoad {
  /** Returns the results so far. */
  report(): EvaluationReport
  stop(): Promise<EvaluationReport>
}

/** Longer than any response of a running node on a busy machine, and short enough to detect a node that hangs. */
const responseTimeoutMs = 30_000

/** Sends evaluations to each URL in a loop, pausing `pauseMs` after each response. */
export function startEvaluations(
  nodes: readonly { readonly url: string }[],
  key: string,
  pauseMs = 20,
): EvaluationLoad {
  const failures: string[] = []
  let asked = 0
  let stopped = false
  const askOn = async ({ url }: { readonly url: string }) => {
    for (let i = 0; !stopped; i++) {
      asked++
      const failure = await evaluate(`${url}/api/v1/flags/${key}/evaluate?user_id=user-${i}`)
      if (failure !== null) failures.push(`${url}: ${failure}`)
      await delay(pauseMs)
    }
  }
  const running = nodes.map(askOn)
  const report = () => ({ asked, failures: [...failures] })
  return {
    report,
    async stop() {
      stopped = true
      await Promise.all(running)
      return report()
    },
  }
}

/** Returns the reason why the evaluation failed, or null if it succeeded. */
async function evaluate(url: string): Promise<string | null> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(responseTimeoutMs) })
    const text = await response.text()
    return response.status === 200 && !text.includes('"ERROR"') ? null : `answered ${response.status} ${text}`
  } catch (error) {
    return String(error)
  }
}
