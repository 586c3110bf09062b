/**
 * Checks that the conformance tests require only Raft, not the design of our own nodes: a correct node with
 * different design choices must pass them.
 */
import { casesWithoutCrashPoints } from './cases/all-cases.ts';
import { testVariants } from './testdata/other-design-tests.ts';

testVariants(['', casesWithoutCrashPoints]);
