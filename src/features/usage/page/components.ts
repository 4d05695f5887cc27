/** The components that the page loads later. Each dynamic import costs a request, so they share this one. */

export { StaleScreen } from './stale.tsx'
export { Usage } from './usage.tsx'
