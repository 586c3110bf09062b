/** Runs the conformance suite against a real node, in a process or a container. */
import { availableParallelism } from 'node:os';
import { allCases } from '../cases/all-cases.ts';
import type { TestCase } from '../harness/test-case.ts';
import { NodeLauncher, type SingleNode } from './node-launcher.ts';
import { runSuite, type SuiteOptions } from './run-suite.ts';
import type { TestResult } from './test-result.ts';
import { TestRunner } from './test-runner.ts';

interface TestNodeOptions extends Pick<SuiteOptions, 'expected'> {
  /** All test cases by default. */
  readonly cases?: readonly TestCase[] | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly readyTimeoutMs?: number;
}

/**
 * How many nodes are tested in parallel per CPU core. A test case mostly waits, so several can share a core.
 * A container needs more CPU than a process.
 */
const nodesPerCore = { process: 5, docker: 2 };

/** Returns how many nodes can be tested in parallel on this machine. */
export function nodesAtATime({ kind }: Pick<SingleNode, 'kind'>): number {
  return nodesPerCore[kind] * availableParallelism();
}

/**
 * Chooses between processes and containers. `auto` prefers processes, because they start faster. Processes
 * require Linux, and cannot run an image.
 */
export function clusterKindForSuite(
  image: string | undefined,
  wanted: 'auto' | 'process' | 'docker' = 'auto',
): 'process' | 'docker' {
  if (wanted !== 'auto') return wanted;
  return image === undefined && process.platform === 'linux' ? 'process' : 'docker';
}

/**
 * Yields the result of each test case as soon as it is final.
 * @throws NodeNotTestable if the node does not start or respond
 */
export async function* testNode(
  node: SingleNode,
  { cases = allCases, signal, readyTimeoutMs, expected }: TestNodeOptions = {},
): AsyncGenerator<TestResult> {
  await using launcher = await NodeLauncher.prepare(node, readyTimeoutMs);
  await using runner = new TestRunner(launcher);
  yield* runSuite(runner, cases, { atATime: nodesAtATime(node), signal, expected });
}
