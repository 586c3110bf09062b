/** The results of test cases that course code could not finish, because it hung or exceeded a limit. */
import { realNode } from '../../../conformance/harness/settings.ts';
import type { TestCase } from '../../../conformance/harness/test-case.ts';
import {
  failedCase,
  inconclusiveCase,
  withRecord,
  type CaseResult,
} from '../../../conformance/fixture/case-result.ts';
import { isGuest } from '../guest/guest.ts';
import type { Deadlock, ExceededLimit, SourceTrace } from '../../../formats/recording/program-run.ts';
import { nameOf, sourcesOf } from '../../../explain/marks/source-lines.ts';
import { locationOf, type SourceAction } from '../../../explain/marks/action.ts';
import { crashActions, deadlockActions } from '../../../explain/marks/locate-failure.ts';
import { locate } from '../../../explain/marks/locate.ts';
import { deadlockNs } from '../../../sim/cluster/limits.ts';
import type { SimulatedProgram } from '../program/simulated-program.ts';
import { nsPerMs } from '../../../sim/world/virtual-time.ts';

/** A wasteful Raft may be correct, so a limit fails nothing. */
export function beyondLimit(
  { sources }: SimulatedProgram,
  testCase: TestCase,
  { message, at }: Pick<ExceededLimit, 'message' | 'at'>,
): CaseResult {
  return {
    ...inconclusiveCase(testCase, "n1 stays within the simulator's limits", message),
    location: at && locationOf({ atNs: 0, at, did: 'was busy here' }, realNode, sourcesOf(sources)),
  };
}

/** Returns the result as a failure if the trace shows that the node hung. */
export function failIfHung(
  program: SimulatedProgram,
  result: CaseResult,
  trace: SourceTrace,
): CaseResult | undefined {
  const sources = sourcesOf(program.sources);
  const [action] = [
    ...trace.crashes.flatMap((crash) => (crash.isHang ? crashActions(crash, trace, sources) : [])),
    ...lastingDeadlocks(program, trace),
  ];
  if (action === undefined) return undefined;
  const { testCase } = result;
  const failure = failedCase(testCase, {
    concern: 'liveness',
    rule: testCase.rule,
    expected: 'n1 to keep responding',
    seen: `at ${nameOf(action.at)} n1 ${action.did}`,
    isTimeout: true,
    isTimingIndependent: true,
    stepsRun: 1,
  });
  return {
    ...withRecord(failure, result),
    ...locate(program, trace, { node: realNode }, () => locationOf(action, realNode, sources)),
  };
}

/** Requests that were built before a lock was taken have been sent after this time. */
const lastSendNs = 1e9;

/** Leaves out the locks that the node may merely hold during its calls to silent peers. */
function lastingDeadlocks(program: SimulatedProgram, { deadlocks, steps }: SourceTrace): SourceAction[] {
  const loops = isGuest(program) ? [] : program.sites.filter(({ kind }) => kind === 'loop').map(nameOf);
  // The goroutines of handlers, and of calls such as `Start`, are not created in the student's code.
  const spinsInHandler = ({ holder }: Deadlock): boolean => {
    const [at] =
      typeof holder === 'object' && holder.createdAt === undefined && holder.state === 'sleep'
        ? holder.frames
        : [];
    return at !== undefined && loops.includes(nameOf(at));
  };
  const silencesNode = ({ atNs, waiters }: Deadlock): boolean =>
    waiters.some(({ createdAt }) => createdAt === undefined) &&
    !steps.some((step) => step.sent.length > 0 && step.atNs > atNs + lastSendNs);
  return deadlocks.filter((each) => spinsInHandler(each) || silencesNode(each)).flatMap(deadlockActions);
}

/** Lets the node run on after the test case has got stuck, for long enough that a deadlock is recorded. */
export function prolonged(testCase: TestCase): TestCase {
  return {
    ...testCase,
    run: (harness) => testCase.run(harness).finally(() => harness.cluster.clock.sleep(deadlockNs / nsPerMs)),
  };
}
