/** Runs conformance test cases, each on the first host that decides it. */
import { NodeStartError } from '../../cluster/cluster.ts';
import type { TestCase } from '../harness/test-case.ts';
import { NodeNotTestable, NoPeerProtocol } from '../runner/node-not-testable.ts';
import { mayYetGiveEvidence } from '../runner/run-case.ts';
import { endsSuite } from '../runner/run-suite.ts';
import { isUnmetCase, type TestResult } from '../runner/test-result.ts';
import type { Feature } from '../../formats/plan/features.ts';
import { countOf } from '../../support/count-of.ts';
import { LabError } from '../../support/lab-error.ts';
import type { CaseRun } from './evidence.ts';
import type { Purpose } from '../../stages/selection/selected-plan.ts';
import { readyTimeoutMs, toleratingCleanup, type StageContext } from '../../stages/stage.ts';
import type { Host, Test } from '../../stages/testbed/host.ts';
import { isHost, requireHost, simulatorIn, type Testbed } from '../../stages/testbed/testbed.ts';
import type { CaseSimulator } from './case-simulator.ts';
import type { UnfinishedNode } from '../runner/node-profiles.ts';

export interface CaseRunOptions extends Purpose {
  /** The features that the node lists. A checkpoint needs them, because an unfinished node cannot be probed. */
  readonly features?: readonly Feature[] | undefined;
  readonly onResult?: ((result: TestResult) => void) | undefined;
}

export async function runCases(
  testbed: Testbed<CaseSimulator>,
  context: StageContext,
  cases: readonly TestCase[],
  options: CaseRunOptions = {},
): Promise<CaseRun> {
  const { signal, onProgress } = context;
  const beganMs = performance.now();
  const results: TestResult[] = [];
  const simulated = new Set<string>();
  let obstacle: CaseRun['obstacle'] = testbed.noFakePeers;
  try {
    for await (const [host, found] of obstacle ? [] : decidedResults(testbed, context, cases, options)) {
      const result: TestResult = {
        ...found,
        ...(testbed.node.labSyncsWrites === true && { isCourseCode: true }),
        ...(options.isCheckpoint === true && found.outcome === 'advice' && { isRequired: true }),
      };
      if (host.clock === 'virtual') simulated.add(result.name);
      results.push(result);
      options.onResult?.(result);
      onProgress?.(`${results.length} of ${countOf(cases.length, 'test case')}`);
    }
  } catch (error) {
    obstacle = obstacleOf(error);
    if (obstacle === undefined && !(error instanceof LabError && signal.aborted)) throw error;
  }
  return { results, simulated, obstacle, ms: performance.now() - beganMs };
}

/** What the simulator leaves open joins the test cases that need real nodes, so that they share one pool. */
async function* decidedResults(
  testbed: Testbed<CaseSimulator>,
  context: StageContext,
  cases: readonly TestCase[],
  { features = [], ...purpose }: CaseRunOptions,
): AsyncGenerator<[Host, TestResult]> {
  const unfinished =
    purpose.isCheckpoint === true && testbed.canSkipProbe === true ? { features } : undefined;
  const hosts = [testbed.virtual, testbed.real].filter(isHost);
  const left = new Map(cases.map((testCase) => [testCase.name, testCase]));
  let hasEnded = false;
  for (const [at, host] of hosts.entries()) {
    const own = [...left.values()].filter(
      (testCase) => requireHost(testbed, testOf(testCase, purpose), hosts.slice(0, at)) === host,
    );
    if (own.length === 0 || hasEnded || context.signal.aborted) continue;
    const results = testCasesOn(host, context, own, unfinished);
    for await (const result of host === hosts.at(-1) ? results : onlyDecided(results, testbed, purpose)) {
      left.delete(result.name);
      hasEnded ||= endsSuite(result, context);
      yield [host, result];
    }
  }
}

/** A test case with crash points needs the node's real files. */
export function testOf({ crashPlan }: TestCase, purpose: Purpose = {}): Test {
  return { ...purpose, kind: 'case', isEndToEnd: purpose.isEndToEnd === true || crashPlan !== undefined };
}

/** @throws NodeNotTestable if the node does not start or respond */
async function* testCasesOn(
  host: Host<CaseSimulator>,
  context: StageContext,
  cases: readonly TestCase[],
  unfinished: UnfinishedNode | undefined,
): AsyncGenerator<TestResult> {
  const { signal, expected } = context;
  if (host.clock === 'virtual') yield* host.simulator.testCases(cases, { signal, expected, unfinished });
  else {
    const { testNode } = await import('../runner/test-node.ts');
    const options = { ...context, cases, unfinished, readyTimeoutMs: readyTimeoutMs(context) };
    yield* testNode(toleratingCleanup(host.node, context), options);
  }
}

/** Leaves out the test cases that need a real disk, and all if a node with a server of its own does not start. */
async function* onlyDecided(
  results: AsyncIterable<TestResult>,
  testbed: Testbed<CaseSimulator>,
  purpose: Purpose,
): AsyncGenerator<TestResult> {
  try {
    for await (const result of results) if (isDecided(result, purpose)) yield result;
  } catch (error) {
    const needsRealNode =
      error instanceof NoPeerProtocol ||
      (error instanceof NodeNotTestable && (error.wasOverloaded || error.cause instanceof NodeStartError));
    if (!needsRealNode || simulatorIn(testbed)?.replacesCluster === true) throw error;
  }
}

/** A checkpoint runs on each save, so it never waits in real time for evidence that virtual time did not give. */
function isDecided(result: TestResult, { isCheckpoint = false }: Purpose): boolean {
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
  const results: (TestResult | undefined)[] = all.map(() => undefined);
  const firstOpen = (): TestResult | undefined =>
    results.find((result) => result === undefined || isUnmetCase(result));
  const decided = new AbortController();
  const signal = AbortSignal.any([context.signal, decided.signal]);
  const run = await runCases(testbed, { ...context, signal, stopsAtFailure: false }, all, {
    ...options,
    onResult(result) {
      results[all.findIndex(({ name }) => name === result.name)] = result;
      if (isUnmetCase(firstOpen())) decided.abort();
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
