/** What the CLI and grading need to select API checks and to show their findings. */
export { checksIn, contractSections } from './catalogue.ts';
export { nodesStart } from './checks/start.ts';
export { features } from '../../formats/plan/features.ts';
export { failureLines, failureOf, failureSchema } from './failure.ts';
export type { CheckFinding } from './finding.ts';
export { renderFinding, storedOutcome } from './render-findings.ts';
