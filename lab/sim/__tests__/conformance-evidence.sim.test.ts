/**
 * Checks that a conformance test case passes only after observing correct behaviour. No test case may pass
 * for a node that does nothing. Nor may a test case pass if the machine cannot inject the faults that it
 * needs.
 */
import { describe, expect, test } from '@jest/globals';
import type { Message } from '@raft-lab/node/core/messages.ts';
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import { rewriteIncoming, rewriteOutgoing } from '@raft-lab/node/mutants/interceptors.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { CaseResult } from '../../conformance/fixture/case-result.ts';
import { type TestCase, needsDiskFaults } from '../../conformance/harness/test-case.ts';
import { casesWithoutCrashPoints, selectCases } from '../../conformance/cases/all-cases.ts';
import type { EndpointRequest } from '../../adapters/endpoint.ts';
import { labelOf } from '../../stages/checks/reported-check.ts';
import { runCasesInVirtualTime } from '../conformance.ts';
import { withoutDiskFaults } from '../../support/check-outcome.ts';
import { LabError } from '../../support/lab-error.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { exitCodeOfCases } from '../../conformance/fixture/suite-result.ts';
import { withoutRoot } from '../testdata/without-root.ts';
import { sampled } from '../../support/testing/sampled.ts';

interface Setup {
  readonly mutant?: Mutant;
  readonly change?: (cluster: Cluster) => Cluster;
  readonly labSyncsWrites?: boolean;
}

function run(cases: readonly TestCase[], { mutant, change, labSyncsWrites }: Setup) {
  return runCasesInVirtualTime({ seed: 1, cases, mutant, wrapCluster: change, labSyncsWrites });
}

const namesOf = (results: readonly CaseResult[], outcome: CaseResult['outcome']): string[] =>
  results.flatMap((result) => (labelOf(result) === outcome ? result.testCase.name : [])).toSorted();

/**
 * A defect in the node under test. The defect stays off until a test case starts. Before that, the harness
 * probes which features the node supports, and a defect at that stage would make the harness skip test cases.
 */
interface Defect {
  /** Rewrites each message that the node sends. Returning null drops the message. */
  readonly sends?: (message: Message) => Message | null;
  /** The node ignores the first matching message and all later messages. */
  readonly hangsAt?: (message: Message, term: number) => boolean;
  readonly rejects?: (request: EndpointRequest) => boolean;
}

const unsupported = { status: 501, headers: {}, body: '{"type":"unsupported"}' };

function runWithDefect(cases: readonly TestCase[], { sends, hangsAt, rejects }: Defect) {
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

function describeUselessNodes(cases: typeof casesWithoutCrashPoints): void {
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

const named = (...names: readonly string[]): TestCase[] => names.flatMap((name) => selectCases(name));

describeUselessNodes(sampled(casesWithoutCrashPoints, (_, at) => at % 4 === 0));

test.each<[string, Defect, readonly string[]]>([
  [
    'hangs on a message of an earlier term',
    { hangsAt: (message, term) => 'term' in message && message.term < term },
    [
      'old-leader-refused',
      'no-vote-for-older-term',
      'candidate-ignores-earlier-leader',
      'snapshot-of-old-leader-refused',
    ],
  ],
  [
    'never votes',
    { sends: (message) => (message.kind === 'vote' ? { ...message, granted: false } : message) },
    [
      ...['vote-waits-for-disk', 'leader-defended', 'pre-vote-for-newer-logs'],
      ...['candidate-votes-for-itself-only', 'own-vote-remembered-under-a-leader'],
    ],
  ],
  [
    'acknowledges no entry',
    { sends: (message) => (message.kind === 'append-ack' && message.matched > 0 ? null : message) },
    ['acknowledgement-waits-for-disk', 'refused-write-not-acknowledged'],
  ],
  [
    'serves no reads',
    { rejects: ({ method, path }) => method === 'GET' && path.startsWith('/registers/') },
    [
      ...['read-confirms-leadership', 'old-answers-confirm-nothing', 'old-answers-end-with-leadership'],
      ...['sleeper-reads-nothing-old', 'learners-confirm-nothing', 'no-read-before-own-entry'],
      'later-reads-wait-for-themselves',
    ],
  ],
  [
    'rejects every membership change',
    { rejects: ({ method, path }) => method === 'PUT' && path === '/membership' },
    ['change-needs-own-entry', 'newcomer-catches-up-first', 'serves-after-successor-left'],
  ],
  [
    'rejects every leadership transfer',
    { rejects: ({ path }) => path === '/leader' },
    ['hands-over-whole-log', 'hands-over-to-voter'],
  ],
])('a node that %s passes no test case that depends on it', async (_, defect, names) => {
  const cases = casesWithoutCrashPoints.filter(({ name }) => names.includes(name));
  expect(cases).toHaveLength(names.length);
  expect(namesOf(await runWithDefect(cases, defect), 'passed')).toEqual([]);
});

test('a node that takes no snapshot passes no test case about its own snapshots', async () => {
  const cases = named(
    ...['lagging-follower-brought-back', 'snapshot-keeps-configuration', 'own-snapshot-keeps-sessions'],
    ...['followers-at-snapshot-end-go-on', 'entries-behind-own-snapshot-stay'],
    'own-snapshot-and-log-make-state',
  ).map((testCase) => ({ ...testCase, cluster: { ...testCase.cluster, snapshotEntries: 1_000 } }));
  const results = await runWithDefect(cases, { rejects: ({ path }) => path === '/snapshot' });
  expect(namesOf(results, 'skipped')).toEqual(cases.map(({ name }) => name).toSorted());
});

describe('on a machine without disk faults', () => {
  const withDisks = casesWithoutCrashPoints.filter(({ cluster }) => cluster?.powerCuts === true);
  const needing = (labSyncsWrites: boolean): string[] =>
    casesWithoutCrashPoints
      .flatMap((each) => (needsDiskFaults(each, labSyncsWrites) ? each.name : []))
      .toSorted();

  test('a node that never flushes passes no test case that needs one', async () => {
    const results = await run(withDisks, { mutant: mutantNamed('never-flushes'), change: withoutRoot });
    expect(namesOf(results, 'skipped')).toEqual(needing(false));
    expect(namesOf(results, 'passed')).toEqual([]);
    for (const result of results)
      expect(result).toMatchObject({
        cause: 'disk-faults',
        ...withoutDiskFaults('no root'),
      });
    expect(exitCodeOfCases(results)).toBe(3);
  });

  test('a node that loses its vote in a kill still fails', async () => {
    const setup = { mutant: mutantNamed('forgets-vote'), change: withoutRoot };
    expect(await run(named('vote-survives-restart'), setup)).toMatchObject([{ outcome: 'failed' }]);
  });

  test('a kill replaces a power cut if the lab flushes for the node, but never a disk stall', async () => {
    const results = await run(withDisks, { change: withoutRoot, labSyncsWrites: true });
    expect(namesOf(results, 'skipped')).toEqual(needing(true));
    expect(results.find(({ testCase }) => testCase.name === 'log-survives-restart')).toMatchObject({
      outcome: 'passed',
      examined: { kills: 1 },
    });
  });
});

test('a failure to start the fake peers is an error of the lab', async () => {
  const error = new LabError('environment', 'the peers cannot listen');
  const change = (cluster: Cluster): Cluster =>
    Object.assign(cluster, { playPeers: () => Promise.reject(error) });
  await expect(run(named('one-vote'), { change })).rejects.toBe(error);
});
