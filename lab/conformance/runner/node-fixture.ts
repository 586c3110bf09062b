/** The fixture of the test cases in real time: a node among fake peers, in a process or a container. */
import { availableParallelism } from 'node:os';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { isRoot } from '../../os/sandbox-user.ts';
import type { Fixture } from '../../stages/checks/run-checks.ts';
import type { TestCase } from '../harness/test-case.ts';
import { caseBatches, type CaseBatch, type CaseBatchOptions, type OpenCases } from './case-batches.ts';
import { NodeLauncher } from './node-launcher.ts';
import { unprobedProfile, type UnfinishedNode } from './node-profiles.ts';
import type { TestResult } from './test-result.ts';
import { TestRunner } from './test-runner.ts';

interface NodeFixtureOptions extends Pick<CaseBatchOptions, 'expected' | 'isThorough'> {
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
 * If the node does not work with the recorder, root repeats those test cases on loop devices. So a node cannot avoid a
 * power cut that way. The fixture throws `NodeNotTestable` if the node does not start or respond.
 */
export function nodeFixture(
  node: BuiltNode,
  options: NodeFixtureOptions = {},
): Fixture<TestCase, TestResult> {
  return async function* (open, signal) {
    const needsOtherNodes = (result: TestResult): boolean => isRoot() && needsLoopDisk(result);
    yield* batchesOn(node, open, { ...options, signal, needsOtherNodes });
    if (signal.aborted || open().length === 0) return;
    const create: BuiltNode['create'] = (cluster) => node.create({ ...cluster, prefersLoopDisks: true });
    yield* batchesOn({ ...node, create }, open, { ...options, signal });
  };
}

/** A crash-point test case cannot run on a loop device, because it needs the record. */
function needsLoopDisk(result: TestResult): boolean {
  const isUnrecorded = result.outcome === 'skipped' && result.isUnrecorded === true;
  return isUnrecorded && result.testCase.crashPlan === undefined;
}

async function* batchesOn(
  node: BuiltNode,
  open: OpenCases,
  { readyTimeoutMs, unfinished, ...options }: NodeFixtureOptions & CaseBatchOptions,
): AsyncGenerator<CaseBatch> {
  await using launcher = await NodeLauncher.prepare(node, readyTimeoutMs);
  await using runner = new TestRunner(launcher, { isUnfinished: unfinished !== undefined });
  if (unfinished !== undefined && open().every(({ check }) => check.withoutWrites))
    runner.profiles.adoptStandard(unprobedProfile(unfinished));
  yield* caseBatches(runner, open, { ...options, lanes: nodesAtATime(node) });
}
