/** Runs the conformance suite against a real node, in a process or a container. */
import { availableParallelism } from 'node:os';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { isRoot } from '../../os/sandbox-user.ts';
import { allCases } from '../cases/all-cases.ts';
import type { TestCase } from '../harness/test-case.ts';
import { NodeLauncher } from './node-launcher.ts';
import { unprobedProfile, type UnfinishedNode } from './node-profiles.ts';
import { endsSuite, runSuite, type SuiteOptions } from './run-suite.ts';
import type { TestResult } from './test-result.ts';
import { TestRunner } from './test-runner.ts';

interface TestNodeOptions extends Pick<SuiteOptions, 'expected' | 'isThorough' | 'stopsAtFailure'> {
  /** All test cases by default. */
  readonly cases?: readonly TestCase[] | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly unfinished?: UnfinishedNode | undefined;
  readonly readyTimeoutMs?: number;
}

/**
 * How many nodes are tested in parallel per CPU core. A test case mostly waits, so several can share a core.
 * A container needs more CPU than a process.
 */
const nodesPerCore = { process: 5, docker: 2 };

/** Returns how many nodes can be tested in parallel. */
export function nodesAtATime({ kind, capacity }: Pick<BuiltNode, 'kind' | 'capacity'>): number {
  const { cores = availableParallelism(), nodesMax = Infinity } = capacity ?? {};
  return Math.min(nodesPerCore[kind] * cores, nodesMax);
}

/**
 * Yields the result of each test case as soon as it is final. If the node does not work with the
 * recorder, root repeats those test cases on loop devices. So a node cannot avoid a power cut that way.
 * @throws NodeNotTestable if the node does not start or respond
 */
export async function* testNode(node: BuiltNode, options: TestNodeOptions = {}): AsyncGenerator<TestResult> {
  const cases: TestCase[] = [];
  for await (const result of runCases(node, options)) {
    if (isRoot() && needsLoopDisk(result)) cases.push(result.testCase);
    else yield result;
    if (endsSuite(result, options)) return;
  }
  if (cases.length === 0) return;
  const create: BuiltNode['create'] = (cluster) => node.create({ ...cluster, prefersLoopDisks: true });
  yield* runCases({ ...node, create }, { ...options, cases });
}

/** A crash-point test case cannot run on a loop device, because it needs the record. */
function needsLoopDisk(result: TestResult): boolean {
  const isUnrecorded = result.outcome === 'skipped' && result.isUnrecorded === true;
  return isUnrecorded && result.testCase.crashPlan === undefined;
}

async function* runCases(
  node: BuiltNode,
  { cases = allCases, readyTimeoutMs, unfinished, ...options }: TestNodeOptions,
): AsyncGenerator<TestResult> {
  await using launcher = await NodeLauncher.prepare(node, readyTimeoutMs);
  await using runner = new TestRunner(launcher, { isUnfinished: unfinished !== undefined });
  if (unfinished !== undefined && cases.every(({ withoutWrites }) => withoutWrites))
    runner.profiles.adoptStandard(unprobedProfile(unfinished));
  yield* runSuite(runner, cases, { ...options, atATime: nodesAtATime(node) });
}
