/** The API of `raft-lab/testkit`, with Jest matchers and with support for Jest's test names and timeouts. */
import '../support/needs-node.ts';
import './jest-runner.ts';
import './matchers.ts';
import './matcher-types.ts';

export * from '../testkit/index.ts';
export type { RunMatchers } from './matchers.ts';

// Former names of the exports, kept so that tests written for an earlier release still work.
export {
  /** @deprecated Use `runConformanceTests`. */
  runConformanceTests as askRules,
  /** @deprecated Use `ConformanceResults`. */
  type ConformanceResults as RuleAnswers,
  /** @deprecated Use `ConformanceSettings`. */
  type ConformanceSettings as RulesSettings,
} from '../testkit/run-conformance-tests.ts';
export {
  /** @deprecated Use `replayReproducer`. */
  replayReproducer as playSmallTest,
  /** @deprecated Use `ReproducerResult`. */
  type ReproducerResult as SmallTestResult,
} from '../testkit/replay-reproducer.ts';
export type {
  /** @deprecated Use `ActiveFault`. */
  ActiveFault as InForce,
} from '../run/manual-driver.ts';
