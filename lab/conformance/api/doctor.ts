/** The entry point of `raft-lab doctor`, the node contract checker, for the CLI and for grading. */
export { apiFailure } from './api-failure.ts';
export { checksIn, checksOfSystems, contractSections } from './catalogue.ts';
export { features } from '../../formats/history/features.ts';
export { defaultLimits } from './limits.ts';
export { clusterToExamine, examine, examinedOutput } from './examine.ts';
export { exchange, featuresIn, jsonObjectOf } from './exchange.ts';
export { failureLines, failureOf, failureSchema, type Failure } from './failure.ts';
export { exitCodeOf, type CheckFinding } from './finding.ts';
export {
  countFindings,
  findingsToJson,
  renderCheckLine,
  renderFinding,
  renderSummary,
} from './render-findings.ts';
