/** A node with the hosts that can run it, and the choice between them. */
import { commandFor } from '../../cluster/node-spec.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { usage, type LabError } from '../../support/lab-error.ts';
import type { Host, RealHost, Test, VirtualHost } from './host.ts';

/** What results and reports say about a node. Every `BuiltNode` has it. */
export type TestedNode = Pick<BuiltNode, 'spec' | 'program' | 'kind' | 'labSyncsWrites'>;

export interface Testbed<Simulator = unknown> {
  readonly node: TestedNode;
  readonly real: RealHost | Skip;
  readonly virtual: VirtualHost<Simulator> | Skip;
  /** Set in a browser, where the stages write no files and there is no command line. */
  readonly isInMemory?: true;
  /** Whether the node's messages and initial log are known, so that test cases can run before it commits anything. */
  readonly canSkipProbe?: boolean;
  /** Set if no host can run the node among fake peers. */
  readonly noFakePeers?: NoFakePeers | undefined;
}

/** A testbed whose node can be started on this machine. */
export interface LocalTestbed<Simulator = unknown> extends Testbed<Simulator> {
  readonly node: BuiltNode;
  readonly real: RealHost;
}

/** Why fake peers cannot talk to a node. A command that runs only test cases throws `error`; `verify` goes on. */
export interface NoFakePeers extends Skip {
  readonly error: LabError;
}

export function isHost<Simulator>(host: Host<Simulator> | Skip): host is Host<Simulator> {
  return 'clock' in host;
}

/**
 * Chooses the host for a test, for every entry point. Virtual time is faster and repeats exactly, so it comes first,
 * unless the user has named a kind of cluster.
 * @param tried the hosts that have run the test without deciding it
 * @returns why the test cannot run, if no host is left
 */
export function hostFor<Simulator>(
  { node, real, virtual }: Testbed<Simulator>,
  test: Test,
  tried: readonly Host[] = [],
): Host<Simulator> | Skip {
  const offer = (host: Host<Simulator> | Skip): Host<Simulator> | Skip =>
    isHost(host) ? (host.whyNot(test) ?? host) : host;
  const order = node.spec.cluster === 'auto' ? [virtual, real] : [real, virtual];
  const chosen = order
    .map(offer)
    .filter(isHost)
    .find((host) => !tried.includes(host));
  return chosen ?? [virtual, real].map(offer).find((host) => !isHost(host)) ?? undecided;
}

const undecided: Skip = {
  reason: 'every attempt was inconclusive',
  remedy: 'That shows no bug in the node.',
};

/** Like `hostFor`, for a test that the caller cannot skip. */
export function requireHost<Simulator>(...args: Parameters<typeof hostFor<Simulator>>): Host<Simulator> {
  const host = hostFor(...args);
  if (isHost(host)) return host;
  throw usage(`This test cannot run, because ${host.reason}. ${host.remedy}`);
}

export function clockFor(testbed: Testbed, test: Test): Host['clock'] | undefined {
  const host = hostFor(testbed, test);
  return isHost(host) ? host.clock : undefined;
}

export function simulatorIn<Simulator>({
  virtual,
}: Pick<Testbed<Simulator>, 'virtual'>): Simulator | undefined {
  return 'simulator' in virtual ? virtual.simulator : undefined;
}

/** Returns the simulator if the node is the user's own code, and its tests run in virtual time. */
export function ownCodeSimulator<Simulator>(testbed: Testbed<Simulator>): Simulator | undefined {
  const host = hostFor(testbed, { kind: 'case' });
  return 'simulator' in host && host.runsOwnCode ? host.simulator : undefined;
}

/** Returns the command that runs `verify` on the node. It is empty where there is no command line. */
export function verifyCommand(
  { node, isInMemory }: Pick<Testbed, 'node' | 'isInMemory'>,
  ...flags: readonly string[]
): string {
  return isInMemory === true ? '' : commandFor('verify', node.spec, ...flags);
}
