/** A reverse proxy's path prefix without a trailing slash, or ''. The dashboard is at `/` and `/ui` below it. */
export const root = (globalThis.location?.pathname ?? '/').split(/\/ui(?:\/|$)/, 1)[0]?.replace(/\/$/, '') ?? ''
