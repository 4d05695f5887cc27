import type { Logger } from 'pino'

/** The service manager that started the process, such as systemd. */
export interface ServiceManager {
  /** Signals readiness, then pings the watchdog twice per period to show that the event loop is alive. */
  started(): void
  /** Extends the unit's stop timeout to `limitMs`. */
  stopping(limitMs: number): void
}

/**
 * Implements sd_notify(3) for systemd (`Type=notify`, `WatchdogSec=`). Does nothing elsewhere. The protocol needs a
 * Unix datagram socket, which Node.js does not support, so it calls systemd-notify(1). The unit allows this with
 * `NotifyAccess=all`.
 */
export function createServiceManager(env: NodeJS.ProcessEnv, logger: Logger): ServiceManager {
  if (!env.NOTIFY_SOCKET) return { started() {}, stopping() {} }
  const watchdogMs = Number(env.WATCHDOG_USEC ?? 0) / 1_000
  const say = (...words: string[]) => {
    process.getBuiltinModule('node:child_process').execFile('systemd-notify', words, (error) => {
      if (error) logger.error({ err: error }, 'failed to notify systemd')
    })
  }
  return {
    started() {
      say('READY=1')
      if (watchdogMs > 0) setInterval(() => say('WATCHDOG=1'), watchdogMs / 2).unref()
    },
    stopping: (limitMs) => say('STOPPING=1', `EXTEND_TIMEOUT_USEC=${1_000 * limitMs}`),
  }
}
