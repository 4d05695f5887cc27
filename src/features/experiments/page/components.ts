export { Experiment, RolloutResults } from './experiment.tsx'
export { AddGuard, ExistingGuards } from './guards.tsx'
export { Release, Resume } from './release.tsx'
