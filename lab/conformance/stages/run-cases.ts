/** Runs conformance test cases, each on the first host that decides it. */
import { NodeStartError } from '../../cluster/cluster.ts';
import type { TestCase } from '../harness/test-case.ts';
import { NodeNotTestable, NoPeerProtocol } from '../fixture/node-not-testable.ts';
import { mayYetGiveEvidence } from '../fixture/run-case.ts';
import { caseKind } from '../fixture/expected-results.ts';
import { isUnmetCase, requiringAdvice, type CaseResult } from '../fixture/case-result.ts';
import type { Feature } from '../../formats/plan/features.ts';
import { runChecks, type Fixture } from '../../stages/checks/run-checks.ts';
import { LabError } from '../../support/lab-error.ts';
import type { CaseRun } from './evidence.ts';
import type { Purpose } from '../../stages/selection/selected-plan.ts';
import { readyTimeoutMs, toleratingCleanup, type StageContext } from '../../stages/stage.ts';
import type { Test } from '../../stages/testbed/host.ts';
import { isHost, requireHost, type Testbed } from '../../stages/testbed/testbed.ts';
import type { CaseSimulator, RunSimulatedCase } from './case-simulator.ts';

export interface CaseRunOptions extends Purpose {
  /** The features that the node lists. A checkpoint needs them, because an unfinished node cannot be probed. */
  readonly features?: readonly Feature[] | undefined;
  readonly onResult?: ((result: CaseResult) => void) | undefined;
}

export async function runCases(
  testbed: Testbed<CaseSimulator>,
  context: StageContext,
  cases: readonly TestCase[],
  options: CaseRunOptions = {},
): Promise<CaseRun> {
  const beganMs = performance.now();
  // The results before an obstacle count too.
  const found = new Map<string, CaseResult>();
  const onResult = (own: CaseResult): void => {
    const result: CaseResult = {
      ...(options.isCheckpoint === true ? requiringAdvice(own) : own),
      ...(testbed.node.labSyncsWrites === true && { isCourseCode: true }),
    };
    found.set(result.name, result);
    options.onResult?.(result);
  };
  let leftToRealNodes: readonly TestCase[] = [];
  let obstacle: CaseRun['obstacle'] = testbed.noFakePeers;
  try {
    const fixture = hostsFixture(testbed, context, options, (left) => (leftToRealNodes = left));
    if (obstacle === undefined) await runChecks(caseKind, cases, fixture, { ...context, onResult });
  } catch (error) {
    obstacle = obstacleOf(error);
    if (obstacle === undefined && !(error instanceof LabError && context.signal.aborted)) throw error;
  }
  const results = cases.flatMap(({ name }) => found.get(name) ?? []);
  const simulated = new Set(found.keys()).difference(new Set(leftToRealNodes.map(({ name }) => name)));
  return { results, simulated, obstacle, ms: performance.now() - beganMs };
}

/** What the simulator leaves open joins the test cases that need real nodes, so that they share one pool. */
function hostsFixture(
  testbed: Testbed<CaseSimulator>,
  context: StageContext,
  { features = [], ...purpose }: CaseRunOptions,
  onRealNodes: (cases: readonly TestCase[]) => void,
): Fixture<TestCase, CaseResult> {
  const { virtual, real } = testbed;
  const { expected, isThorough } = context;
  const unfinished =
    purpose.isCheckpoint === true && testbed.canSkipProbe === true ? { features } : undefined;
  return async function* (open, signal) {
    const checks = open().filter((each) => requireHost(testbed, testOf(each, purpose)) === virtual);
    if (isHost(virtual) && checks.length > 0) {
      const { simulator } = virtual;
      const simulate = simulator.openCases({ signal, expected, unfinished });
      const attempt =
        isHost(real) && simulator.replacesCluster !== true ? unlessNotStarting(simulate) : simulate;
      const run: RunSimulatedCase = async (testCase) => {
        const result = await attempt(testCase);
        return result !== undefined && isHost(real) && !isDecided(result, purpose) ? undefined : result;
      };
      yield { checks, runsToEnd: true, run };
    }
    const left = open();
    if (!isHost(real) || left.length === 0) return;
    for (const each of left) requireHost(testbed, testOf(each, purpose), isHost(virtual) ? [virtual] : []);
    onRealNodes(left);
    const { realTimeFixture } = await import('../fixture/real-time-fixture.ts');
    const options = { expected, isThorough, unfinished, readyTimeoutMs: readyTimeoutMs(context) };
    yield* realTimeFixture(toleratingCleanup(real.node, context), options)(open, signal);
  };
}

/** A test case with crash points needs the node's real files. */
export function testOf({ crashPlan }: TestCase, purpose: Purpose = {}): Test {
  return { ...purpose, kind: 'case', isEndToEnd: purpose.isEndToEnd === true || crashPlan !== undefined };
}

/** Gives no more results once a node with a server of its own has not started in the simulator. */
function unlessNotStarting(run: RunSimulatedCase): RunSimulatedCase {
  let needsRealNode = false;
  return async (testCase) => {
    try {
      return needsRealNode ? undefined : await run(testCase);
    } catch (error) {
      needsRealNode =
        error instanceof NoPeerProtocol ||
        (error instanceof NodeNotTestable && (error.wasOverloaded || error.cause instanceof NodeStartError));
      if (!needsRealNode) throw error;
      return undefined;
    }
  };
}

/** A checkpoint runs on each save, so it never waits in real time for evidence that virtual time did not give. */
function isDecided(result: CaseResult, { isCheckpoint = false }: Purpose): boolean {
  if (result.outcome === 'skipped')
    return result.cause !== 'disk-faults' && (isCheckpoint || !mayYetGiveEvidence(result));
  return result.outcome !== 'inconclusive' || result.cause !== 'overload';
}

/** Runs the test cases in parallel, and returns those up to the first unmet one, as if they had run in turn. */
export async function runUntilUnmet(
  testbed: Testbed<CaseSimulator>,
  context: StageContext,
  all: readonly TestCase[],
  options: CaseRunOptions,
): Promise<{ readonly cases: readonly TestCase[]; readonly run: CaseRun }> {
  const results: (CaseResult | undefined)[] = all.map(() => undefined);
  const firstOpen = (): CaseResult | undefined =>
    results.find((result) => result === undefined || isUnmetCase(result));
  const decided = new AbortController();
  const signal = AbortSignal.any([context.signal, decided.signal]);
  const run = await runCases(testbed, { ...context, signal, stopsAtFailure: false }, all, {
    ...options,
    onResult(result) {
      results[all.findIndex(({ name }) => name === result.name)] = result;
      if (firstOpen() !== undefined) decided.abort();
    },
  });
  const first = firstOpen();
  return { cases: first === undefined ? all : all.slice(0, results.indexOf(first) + 1), run };
}

export function obstacleOf(error: unknown): CaseRun['obstacle'] {
  if (error instanceof NodeNotTestable) return error;
  if (!(error instanceof NoPeerProtocol)) return undefined;
  return {
    reason: 'the node does not list the feature rpc',
    remedy:
      'These tests find most bugs: implement the peer protocol of docs/reference/rpc.md, and list rpc in /status.',
    error,
  };
}

/** For an entry point that runs nothing but test cases, a node that cannot have fake peers is a usage error. */
export function requireFakePeers({ obstacle }: Pick<CaseRun, 'obstacle'>): void {
  if (obstacle !== undefined && 'error' in obstacle) throw obstacle.error;
}
