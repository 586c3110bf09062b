/**
 * Checks that the conformance tests require only Raft, not the design of our own nodes: a correct node with
 * different design choices must pass them.
 */
import { casesWithoutCrashPoints } from './cases/all-cases.ts';
import { testVariants } from './testdata/other-design-tests.ts';

/** The soak test runs them all. */
const oneOfEachRule = Map.groupBy(casesWithoutCrashPoints, ({ rule }) => rule)
  .values()
  .flatMap((cases) => cases.slice(0, 1));

testVariants(['', [...oneOfEachRule]]);
