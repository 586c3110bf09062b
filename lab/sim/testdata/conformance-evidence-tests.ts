import { describe, expect, test } from '@jest/globals';
import type { Message } from '@raft-lab/node/core/messages.ts';
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import { rewriteIncoming, rewriteOutgoing } from '@raft-lab/node/mutants/interceptors.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { TestResult } from '../../conformance/runner/test-result.ts';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import { casesWithoutCrashPoints } from '../../conformance/cases/all-cases.ts';
import type { EndpointRequest } from '../../adapters/endpoint.ts';
import { runCasesInVirtualTime } from '../conformance.ts';

interface Setup {
  readonly mutant?: Mutant;
  readonly change?: (cluster: Cluster) => Cluster;
  readonly labSyncsWrites?: boolean;
}

export function run(cases: readonly TestCase[], { mutant, change, labSyncsWrites }: Setup) {
  return runCasesInVirtualTime({ seed: 1, cases, mutant, wrapCluster: change, labSyncsWrites });
}

export const namesOf = (results: readonly TestResult[], outcome: TestResult['outcome']): string[] =>
  results.flatMap((result) => (result.outcome === outcome ? result.testCase.name : [])).toSorted();

/**
 * A defect in the node under test. The defect stays off until a test case starts. Before that, the harness
 * probes which features the node supports, and a defect at that stage would make the harness skip test cases.
 */
export interface Defect {
  /** Rewrites each message that the node sends. Returning null drops the message. */
  readonly sends?: (message: Message) => Message | null;
  /** The node ignores the first matching message and all later messages. */
  readonly hangsAt?: (message: Message, term: number) => boolean;
  readonly rejects?: (request: EndpointRequest) => boolean;
}

const unsupported = { status: 501, headers: {}, body: '{"type":"unsupported"}' };

export function runWithDefect(cases: readonly TestCase[], { sends, hangsAt, rejects }: Defect) {
  let [isActive, hangs] = [false, false];
  const parts =
    hangsAt === undefined
      ? rewriteOutgoing((outgoing) => {
          const message = isActive && sends !== undefined ? sends(outgoing.message) : outgoing.message;
          return message && { ...outgoing, message };
        })
      : rewriteIncoming((message, node) => {
          hangs ||= isActive && hangsAt(message, node.status.term);
          return hangs ? null : message;
        });
  const change = (cluster: Cluster): Cluster => {
    const endpoint = cluster.endpoint.bind(cluster);
    cluster.endpoint = (node, via) => ({
      send: (request) =>
        isActive && rejects?.(request) === true
          ? Promise.resolve(unsupported)
          : endpoint(node, via).send(request),
    });
    return cluster;
  };
  const activating = cases.map((testCase): TestCase => ({
    ...testCase,
    run(harness) {
      [isActive, hangs] = [true, false];
      // A shorter liveness timeout keeps this test fast.
      Object.assign(harness.time, { livenessTimeoutMs: 3 * harness.settings.electionMs[1] });
      return testCase.run(harness);
    },
  }));
  return run(activating, { mutant: { name: 'defective', parts }, change });
}

function refusal(message: Message): Message | null {
  if (message.kind === 'vote') return { ...message, granted: false };
  return message.kind === 'append-reject' || message.kind === 'stale' ? message : null;
}

export function describeUselessNodes(cases: typeof casesWithoutCrashPoints): void {
  describe('no test case passes for a node that', () => {
    const allButStatus = ({ path }: EndpointRequest): boolean => path !== '/status';

    const defects: [string, Defect][] = [
      ['serves /status, and sends nothing to its peers', { sends: () => null, rejects: allButStatus }],
      ['refuses everything', { sends: refusal, rejects: allButStatus }],
    ];

    test.each(defects)('%s', async (_, defect) => {
      const results = await runWithDefect(cases, defect);
      expect(results).toHaveLength(cases.length);
      expect(namesOf(results, 'passed')).toEqual([]);
    });
  });
}
