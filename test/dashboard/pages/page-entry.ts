/** The modules of the page that tests use: see open-page.ts. */
export { apiKey } from '../../../src/dashboard/api/client.ts'
export { App } from '../../../src/dashboard/app.tsx'
export { loadScreens } from '../../../src/dashboard/frame/lazy-screen.tsx'
export { follow } from '../../../src/dashboard/state/connection.ts'
export { isSignedIn } from '../../../src/dashboard/state/session.ts'
