/** A node with the hosts that can run it, and the choice between them. */
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { Simulator, ClockedSimulator } from '../../sim/simulator/simulator.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { usage } from '../../support/lab-error.ts';
import type { NoFakePeers } from '../../conformance/stages/evidence.ts';
import { noSeparateClocks, type Host, type Test, type VirtualHost } from './host.ts';
import type { EvidenceSink } from '../../sim/stages/store.ts';
import type { StageContext, TestRequest } from '../stage.ts';
import type { StageResult } from '../result.ts';

/** What results and reports say about a node. Every `BuiltNode` has it. */
export type TestedNode = Pick<BuiltNode, 'spec' | 'program' | 'kind' | 'labSyncsWrites'>;

export interface Testbed {
  readonly node: TestedNode;
  readonly real: Host | Skip;
  readonly virtual: VirtualHost | Skip;
  /** Set for a key-value service, which has no host, and runs only with separate clocks. */
  readonly service?: ClockedSimulator | Skip;
  readonly store: EvidenceSink;
  /** Whether the node's messages and initial log are known, so that test cases can run before it commits anything. */
  readonly canSkipProbe?: boolean;
  /** Runs the tests that come with the node's code, if it has any. */
  readonly ownTests?: (
    context: StageContext,
    request: TestRequest,
    firstSeed?: number,
  ) => Promise<StageResult>;
  /** Set if no host can run test cases on the node. */
  readonly noFakePeers?: NoFakePeers | undefined;
}

/** A testbed whose node can be started on this machine. */
export interface LocalTestbed extends Testbed {
  readonly node: BuiltNode;
  readonly real: Host;
}

export function isHost(host: Host | Skip): host is Host {
  return 'clock' in host;
}

/**
 * Chooses the host for a test, for every entry point. Virtual time is faster and repeats exactly, so it comes first,
 * unless the user has named a kind of cluster.
 * @param tried the hosts that have run the test without deciding it
 * @returns why the test cannot run, if no host is left
 */
export function hostFor(
  { node, real, virtual }: Testbed,
  test: Test,
  tried: readonly Host[] = [],
): Host | Skip {
  const offer = (host: Host | Skip): Host | Skip => (isHost(host) ? (host.whyNot(test) ?? host) : host);
  const order = node.spec.cluster === 'auto' ? [virtual, real] : [real, virtual];
  const chosen = order
    .map(offer)
    .filter(isHost)
    .find((host) => !tried.includes(host));
  return chosen ?? [virtual, real].map(offer).find((host) => !isHost(host)) ?? undecided;
}

const undecided: Skip = { reason: 'no host could decide it', remedy: 'Try again on an idle machine.' };

/** Like `hostFor`, for a test that the caller cannot skip. */
export function requireHost(...args: Parameters<typeof hostFor>): Host {
  const host = hostFor(...args);
  if (isHost(host)) return host;
  throw usage(`This test cannot run, because ${host.reason}. ${host.remedy}`);
}

export function clockFor(testbed: Testbed, test: Test): Host['clock'] | undefined {
  const host = hostFor(testbed, test);
  return isHost(host) ? host.clock : undefined;
}

export function simulatorIn({ virtual }: Pick<Testbed, 'virtual'>): Simulator | undefined {
  return 'simulator' in virtual ? virtual.simulator : undefined;
}

/** Returns what runs the node with separate clocks, or why nothing can. */
export function clockedSimulator(testbed: Testbed): ClockedSimulator | Skip {
  if (testbed.service !== undefined) return testbed.service;
  const host = hostFor(testbed, { kind: 'separate-clocks' });
  if (isHost(host)) return simulatorIn(testbed) ?? noSeparateClocks;
  return isHost(testbed.virtual) ? host : { ...noSeparateClocks, reason: host.reason };
}

/** Returns the simulator if the node is the user's own code, and its tests run in virtual time. */
export function ownCodeSimulator(testbed: Testbed): Simulator | undefined {
  const simulator = clockFor(testbed, { kind: 'case' }) === 'virtual' ? simulatorIn(testbed) : undefined;
  return simulator?.sources && simulator;
}
