/** The API of `raft-lab/testkit`, with Jest matchers and with support for Jest's test names and timeouts. */
import '../support/needs-node.ts';
import { expect } from '@jest/globals';
import { matchers } from '../testkit/matchers.ts';
import { watchJestTimeouts } from '../testkit/running-test.ts';
import './matcher-types.ts';

expect.extend(matchers);
watchJestTimeouts();

export * from '../testkit/index.ts';

// Former names of the exports, kept so that tests written for an earlier release still work.
export {
  /** @deprecated Use `runConformanceTests`. */
  runConformanceTests as askRules,
  /** @deprecated Use `ConformanceResults`. */
  type ConformanceResults as RuleAnswers,
  /** @deprecated Use `ConformanceSettings`. */
  type ConformanceSettings as RulesSettings,
} from '../testkit/index.ts';
export {
  /** @deprecated Use `replayReproducer`. */
  replayReproducer as playSmallTest,
  /** @deprecated Use `ReproducerResult`. */
  type ReproducerResult as SmallTestResult,
} from '../testkit/index.ts';
export type {
  /** @deprecated Use `ActiveFault`. */
  ActiveFault as InForce,
} from '../run/manual-driver.ts';
