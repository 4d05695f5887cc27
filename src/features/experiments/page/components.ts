export { Experiment, RolloutResults } from './experiment.tsx'
