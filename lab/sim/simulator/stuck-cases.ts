/** The results of test cases that course code could not finish, because it hung or exceeded a limit. */
import { realNode } from '../../conformance/harness/settings.ts';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import { resultWithoutRun, type TestResult } from '../../conformance/runner/test-result.ts';
import type { ExceededLimit, SourceTrace } from '../incarnation/program-run.ts';
import { nameOf, sourcesOf } from '../incarnation/source-lines.ts';
import { locationOf, type Action } from '../locate/action.ts';
import { crashActions, deadlockActions } from '../locate/locate-failure.ts';
import type { SimulatedProgram } from '../program/simulated-program.ts';

/** A wasteful Raft may be correct, so a limit fails nothing. */
export function beyondLimit(
  { sources = [] }: SimulatedProgram,
  testCase: TestCase,
  { message, at }: Pick<ExceededLimit, 'message' | 'at'>,
): TestResult {
  return resultWithoutRun(testCase, {
    outcome: 'inconclusive',
    precondition: "n1 stays within the simulator's limits",
    seen: message,
    wasOverloaded: false,
    location: at && locationOf({ atNs: 0, at, did: 'was busy here' }, realNode, sourcesOf(sources)),
  });
}

/** Returns the result as a failure if the trace shows that the node hung. */
export function failIfHung(
  program: SimulatedProgram,
  { testCase, ms, transcript, output }: TestResult,
  trace: SourceTrace,
): TestResult | undefined {
  const sources = sourcesOf(program.sources ?? []);
  const [action] = [
    ...trace.crashes.flatMap((crash) => (crash.isHang ? crashActions(crash, trace, sources) : [])),
    ...lastingDeadlocks(trace),
  ];
  if (action === undefined) return undefined;
  return {
    ...{ testCase, ms, transcript, output },
    outcome: 'failed',
    rule: 'leader-serves',
    expected: 'n1 to keep responding',
    seen: `at ${nameOf(action.at)} n1 ${action.did}`,
    isTimeout: true,
    isTimingIndependent: true,
    stepsRun: 1,
    location: locationOf(action, realNode, sources),
  };
}

/** Requests that were built before a lock was taken have been sent after this time. */
const lastSendNs = 1e9;

/**
 * A lock counts only if a call from outside waits for it. A node that goes on sending may merely hold it during
 * its calls to silent peers.
 */
function lastingDeadlocks({ deadlocks, steps }: SourceTrace): Action[] {
  return deadlocks
    .filter(({ waiters }) => waiters.some(({ createdAt }) => createdAt === undefined))
    .filter(({ atNs }) => !steps.some((step) => step.sent.length > 0 && step.atNs > atNs + lastSendNs))
    .flatMap(deadlockActions);
}
