/** Runs conformance test cases on a node: in virtual time where that is possible, and otherwise in real time. */
import { adapterFor, withoutPeerProtocol } from '../adapters/load-adapter.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import { NodeStartError } from '../cluster/cluster.ts';
import { commandFor } from '../cluster/node-spec.ts';
import { protocolNames } from '../adapters/protocols/known-protocols.ts';
import type { TestCase } from '../conformance/harness/test-case.ts';
import { NodeNotTestable, NoPeerProtocol } from '../conformance/runner/node-not-testable.ts';
import { endsSuite } from '../conformance/runner/run-suite.ts';
import { testNode } from '../conformance/runner/test-node.ts';
import type { TestResult } from '../conformance/runner/test-result.ts';
import type { Skip } from '../support/check-outcome.ts';
import { LabError, usage } from '../support/lab-error.ts';
import { readyTimeoutMs, toleratingCleanup, type StageContext } from './stage.ts';

/** Why fake peers cannot talk to a node. A command that runs only test cases throws `error`; `verify` goes on. */
export interface NoFakePeers extends Skip {
  readonly error: LabError;
}

export interface CaseRun {
  /** Incomplete if the run was aborted, stopped at a failure, or has an obstacle. */
  readonly results: readonly TestResult[];
  /** The names of the test cases that virtual time decided. */
  readonly simulated: ReadonlySet<string>;
  readonly obstacle?: NodeNotTestable | NoFakePeers | undefined;
  readonly ms: number;
}

export async function runCases(
  node: BuiltNode,
  context: StageContext,
  cases: readonly TestCase[],
  onResult?: (result: TestResult) => void,
): Promise<CaseRun> {
  const { signal, expected, isThorough, stopsAtFailure, onProgress } = context;
  const beganMs = performance.now();
  const results: TestResult[] = [];
  const simulated = new Set<string>();
  const options = { signal, expected, isThorough, stopsAtFailure: stopsAtFailure === true };
  const isOver = (): boolean =>
    signal.aborted || results.length === cases.length || results.some((result) => endsSuite(result, options));
  const add = (result: TestResult): void => {
    results.push(node.labSyncsWrites === true ? { ...result, isCourseCode: true } : result);
    onResult?.(result);
    onProgress?.(`${results.length} of ${cases.length} test cases`);
  };
  let obstacle: CaseRun['obstacle'];
  try {
    for await (const result of inVirtualTime(context, cases)) {
      simulated.add(result.testCase.name);
      add(result);
    }
    obstacle = isOver() && cases.length > 0 ? undefined : await whyNoFakePeers(node);
    if (!isOver() && obstacle === undefined) {
      const rest = cases.filter(({ name }) => !simulated.has(name));
      const limit = readyTimeoutMs(context);
      for await (const result of testNode(toleratingCleanup(node, context), {
        ...options,
        cases: rest,
        starter: context.starter,
        readyTimeoutMs: limit,
      }))
        add(result);
    }
  } catch (error) {
    obstacle = obstacleOf(error);
    if (obstacle === undefined && !(error instanceof LabError && signal.aborted)) throw error;
  }
  return { results, simulated, obstacle, ms: performance.now() - beganMs };
}

/**
 * Yields the results that the simulator can decide. It leaves out those that need a real disk or exceed one of its
 * limits, and all of them if the node does not start in it.
 */
export async function* inVirtualTime(
  { virtual, signal, starter }: StageContext,
  cases: readonly TestCase[],
): AsyncGenerator<TestResult> {
  const possible = cases.filter(({ crashPlan }) => crashPlan === undefined);
  if (virtual === undefined || possible.length === 0) return;
  // Loaded lazily, because the simulator is slow to load.
  const { testCourseProgram } = await import('../sim/raftgo/course-cases.ts');
  const { locateCaseFailure } = await import('../sim/raftgo-search/locate-case.ts');
  try {
    for await (const result of testCourseProgram(virtual, possible, signal, locateCaseFailure, starter))
      if (isDecided(result)) yield result;
  } catch (error) {
    const needsRealNode =
      error instanceof NoPeerProtocol ||
      (error instanceof NodeNotTestable && (error.wasOverloaded || error.cause instanceof NodeStartError));
    if (!needsRealNode) throw error;
  }
}

function isDecided(result: TestResult): boolean {
  if (result.outcome === 'skipped') return result.skipCause === 'node' || result.skipCause === 'unmapped';
  return result.outcome !== 'inconclusive' || !result.wasOverloaded;
}

export async function whyNoFakePeers({ spec, unmapped }: BuiltNode): Promise<NoFakePeers | undefined> {
  if (unmapped !== undefined)
    return {
      reason: 'the lab cannot tell what the fields of your RPC messages mean',
      remedy: `Describe them in a file for --hint. To see which fields are unclear: ${commandFor('verify', spec, '--only one-vote')}`,
      error: usage(`${unmapped}\n`),
    };
  if (spec.program.kind === 'compose') {
    const reason = 'a service of a Compose file cannot run among fake peers';
    const remedy = `If the lab knows their peer protocol (${protocolNames.join(', ')}), use --image with an adapter that names it.`;
    return { reason, remedy, error: usage(`These tests cannot run, because ${reason}. ${remedy}`) };
  }
  if (spec.adapter === undefined || (await adapterFor(spec.adapter)).wire !== undefined) return undefined;
  return {
    reason: 'the adapter names no peer protocol',
    remedy: `If the nodes use one that the lab knows (${protocolNames.join(', ')}), name it in the field "wire" (docs/adapter.md). Other stores cannot have these tests.`,
    error: withoutPeerProtocol(spec.adapter),
  };
}

export function obstacleOf(error: unknown): CaseRun['obstacle'] {
  if (error instanceof NodeNotTestable) return error;
  if (!(error instanceof NoPeerProtocol)) return undefined;
  return {
    reason: 'the node does not list the feature rpc',
    remedy: 'Implement the peer protocol of docs/rpc.md, and list rpc in /status.',
    error,
  };
}

/** For an entry point that runs nothing but test cases, a node that cannot have fake peers is a usage error. */
export function requireFakePeers({ obstacle }: Pick<CaseRun, 'obstacle'>): void {
  if (obstacle !== undefined && 'error' in obstacle) throw obstacle.error;
}
