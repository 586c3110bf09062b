/**
 * Checks that the conformance tests require only Raft, not the design of our own nodes: a correct node with
 * different design choices must pass them.
 */
import { casesWithoutCrashPoints, allCases } from './cases/all-cases.ts';
import { testVariants } from './testdata/other-design-tests.ts';
import { sampled, runsAll } from '../support/testing/sampled.ts';

const oneOfEachRule = Map.groupBy(casesWithoutCrashPoints, ({ rule }) => rule)
  .values()
  .flatMap((cases) => cases.slice(0, 1));

// The variants share their storage, so its crash points are tried only once.
testVariants(
  ...sampled<[variant: string, cases: typeof allCases]>([
    ['', runsAll ? allCases : [...oneOfEachRule]],
    ['takes-one-entry votes-in-the-old-term commits-to-its-end', casesWithoutCrashPoints],
  ]),
);
