export { AddGuard, ExistingGuards, ExperimentGuards } from './guards.tsx'
export { Release, Resume } from './release.tsx'
export { ReleaseProgress } from './release-progress.tsx'
