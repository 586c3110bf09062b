/** Tests the diagnosis of failures. */
import { describe, expect, test } from '@jest/globals';
import type { Status } from '../../formats/history/history.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { Evidence } from '../evidence.ts';
import { factsOf, type Facts } from '../facts/facts.ts';
import { resultOf } from '../testdata/results.ts';
import { RunBuilder } from '../testdata/run-builder.ts';
import { judge } from '../verdict.ts';
import { timed, tracesOf } from '../invariants/traces/testdata/traces.ts';
import type { PropertyResult } from '../property.ts';
import { withDetails } from '../violation-formats.ts';
import { causeOf } from './cause.ts';

const ruleNamed = (run: RunBuilder): string | undefined => {
  const facts: Facts = run.phase(20_000, 'stop').build();
  return judge(facts).cause?.rule;
};
const applied = (index: number, hash: string, snapshotIndex = 0) => ({
  appliedIndex: index,
  commitIndex: index,
  lastLogIndex: index,
  appliedHash: hash,
  snapshotIndex,
});

test('different hashes suggest different logs, unless a node restored a snapshot', () => {
  const run = () => new RunBuilder().allUp(1).phase(2, 'faults').status(100, 'n1', applied(5, 'a'));
  expect(ruleNamed(run().status(200, 'n2', applied(5, 'b')))).toBe('committed-never-changes');
  expect(ruleNamed(run().status(200, 'n2', applied(5, 'b', 3)))).toBe('equal-applied-hash');
  expect(ruleNamed(run().status(200, 'n2', applied(5, 'b', 5)))).toBe('snapshots-are-whole');
  expect(ruleNamed(run().status(200, 'n2', applied(5, 'a', 5)))).toBeUndefined();
});

test('different hashes suggest a lost log if most nodes restart without entries that they had applied', () => {
  const restarted = (...behind: string[]) => {
    const run = new RunBuilder().allUp(1).phase(2, 'faults');
    const nodes = ['n1', 'n2', 'n3'] as const;
    for (const node of nodes) run.status(100, node, applied(5, 'a', 3));
    for (const node of nodes) run.life(200, node, 'down', 1).life(300, node, 'up', 2);
    for (const node of nodes)
      run.status(400, node, applied(behind.includes(node) ? 4 : 5, behind.includes(node) ? 'c' : 'a', 3), {
        life: 2,
      });
    return run.status(500, 'n1', applied(5, 'b', 3), { life: 2 });
  };
  expect(ruleNamed(restarted('n1', 'n2'))).toBe('log-remembered');
  // A power cut may cost one node its last entry, as long as the other nodes have that entry on disk.
  expect(ruleNamed(restarted('n1'))).toBe('equal-applied-hash');
});

/** n1 is the leader, and n2 serves a read that misses the latest write. */
function oldRead(after: Partial<Status>): RunBuilder {
  const leads = { role: 'leader', leader: 'n1' } as const;
  return new RunBuilder()
    .allUp(1)
    .phase(2, 'faults')
    .write('old', { process: 1, from: 10, to: 20, node: 'n1' })
    .status(30, 'n1', { ...leads, ...applied(1, 'a') })
    .status(31, 'n2', { leader: 'n2', ...applied(1, 'a') })
    .write('new', { process: 2, from: 40, to: 50, node: 'n1' })
    .status(60, 'n1', { ...leads, ...applied(2, 'b') })
    .status(61, 'n2', { leader: 'n2', ...after })
    .read('old', { process: 3, from: 70, to: 80, node: 'n2' })
    .status(90, 'n2', { leader: 'n2', ...after });
}

test('blames a premature read if the node had not applied the missed write', () => {
  expect(ruleNamed(oldRead(applied(1, 'a')))).toBe('reads-wait-for-applying');
});

test('a follower that led an earlier term is not taken for a deposed leader', () => {
  const run = oldRead(applied(1, 'a')).status(5, 'n2', { role: 'leader', term: 0, leader: 'n2' });
  expect(ruleNamed(run)).toBe('reads-wait-for-applying');
});

test('blames the snapshot if the node had applied the missed write', () => {
  expect(ruleNamed(oldRead({ ...applied(2, 'b', 2), snapshotsInstalled: 1 }))).toBe('snapshots-are-whole');
  expect(ruleNamed(oldRead(applied(2, 'b')))).toBeUndefined();
});

test('blames the rejection if a rejected write takes effect, but not if its outcome was unknown', () => {
  const run = (outcome: 'fail' | 'info') =>
    new RunBuilder()
      .allUp(1)
      .phase(2, 'faults')
      .write('new', { process: 1, from: 10, to: 20, node: 'n1', outcome, error: '503 no-leader' })
      .read('new', { process: 2, from: 30, to: 40, node: 'n2' });
  expect(ruleNamed(run('fail'))).toBe('no-means-never');
  expect(ruleNamed(run('info'))).toBeUndefined();
});

test('the first violation in the captured messages is the cause', () => {
  const append = { term: 1, prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
  const call = { type: 'RequestVote', term: 2, lastLogIndex: 0, lastLogTerm: 0 } as const;
  const messages: readonly MessageLine[] = [
    { time: 0, id: 0, from: 'n1', to: 'n2', call: { type: 'AppendEntries', ...append } },
    { time: 1, id: 1, from: 'n1', to: 'n2', call },
    { time: 2, re: 1, answer: { term: 2, voteGranted: true } },
    { time: 3, id: 2, from: 'n3', to: 'n2', call },
    { time: 4, re: 2, answer: { term: 2, voteGranted: true } },
  ];
  const { plan, history } = new RunBuilder().status(1, 'n1', { features: ['rpc'] }).build();
  expect(judge(factsOf({ plan, history, messages })).cause).toMatchObject({
    rule: 'elected-by-quorum',
    deed: { node: 'n1', atNs: 0 },
  });
});

test('a lower term after a restart is no lost term if a running node lowers its term too', () => {
  const run = () =>
    new RunBuilder()
      .allUp(1)
      .phase(2, 'faults')
      .status(100, 'n1', { term: 5 })
      .life(200, 'n1', 'down', 1)
      .life(300, 'n1', 'up', 2)
      .status(400, 'n1', { term: 4 });
  expect(ruleNamed(run())).toBe('term-remembered');
  expect(ruleNamed(run().status(500, 'n2', { term: 5 }).status(600, 'n2', { term: 4 }))).toBe('terms-grow');
});

describe('a violation in the traces', () => {
  /** n1 votes twice, at 3 s. */
  const traces = timed(tracesOf({ n1: 'start 0 - 0 0 0, vote 1 n2, vote 1 n3' }));

  test.each([
    ['explains a later safety violation', 'linearizable', 4_000, 'one-vote-a-term'],
    ['explains a later crash', 'alive', 4_000, 'one-vote-a-term'],
    ['does not explain an earlier failure', 'linearizable', 2_000, undefined],
    ['does not explain a failed membership change', 'membership', 4_000, undefined],
    ['does not explain a malformed response', 'answers', 4_000, undefined],
  ])('%s', (_, name, atMs, expected) => {
    const facts = { ...new RunBuilder().life(atMs, 'n2', 'up', 1).phase(9_000, 'stop').build(), traces };
    const events = [facts.history.findIndex(({ f }) => f === 'life')];
    expect(causeOf(facts, [failed(name, { events })])?.rule).toBe(expected);
  });

  test('is noted in a run that passed', () => {
    expect(causeOf({ ...new RunBuilder().build(), traces }, [])?.rule).toBe('one-vote-a-term');
  });
});

test.each([
  ['one-vote-a-term', 1e9, true],
  ['one-vote-a-term', 3e9, false],
  ['voters-campaign', 1e9, false],
] as const)('%s in a message at %d ns explains a wrong read at 2 s: %s', (rule, atNs, explains) => {
  const facts = new RunBuilder().read('a', { process: 1, from: 10, to: 2_000, node: 'n1' }).build();
  const properties = [
    failed('linearizable', { events: facts.operations.map(({ invoke }) => invoke.index) }),
    failed('messages', { rule, ...withDetails({ node: 'n1', atNs, says: '' }) }),
  ];
  expect(causeOf(facts, properties)?.rule).toBe(explains ? rule : undefined);
});

function failed(name: string, evidence: Partial<Evidence>): PropertyResult {
  return resultOf(name, 'fail', 'safety', [{ summary: '', events: [], ...evidence }]);
}
