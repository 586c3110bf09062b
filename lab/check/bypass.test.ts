import { describe, expect, test } from '@jest/globals';
import type { Status } from '../formats/history/history.ts';
import { isFailure } from './check-result.ts';
import { cutBetween, RunBuilder } from './testdata/run-builder.ts';
import { bypassed } from './bypass.ts';
import { judge } from './verdict.ts';

const isolate = { kind: 'partition', shape: 'isolate', target: 'n1', cut: 'close' } as const;

/** n1 is isolated from 1 s to 3 s, and acknowledges a write during that time. */
function runWith(peerBytesSent: Record<string, number>): RunBuilder {
  const run = new RunBuilder({ coverage: [{ name: 'fault:partition', atLeast: 1 }] })
    .allUp(1)
    .phase(10, 'faults')
    .step(1_000, 3_000, 's', isolate, { nodes: ['n1'], rules: cutBetween(['n1'], ['n2', 'n3']) })
    .write('v', { process: 0, node: 'n1', from: 1_500, to: 1_510 })
    .phase(5_000, 'stop');
  for (const ms of [20, 5_010]) run.observe(ms, { f: 'usage', value: { peerBytesSent, diskBytes: {} } });
  return run;
}

const silent = () => runWith({ n1: 0, n2: 0, n3: 0 });
const talking = () => runWith({ n1: 900, n2: 900, n3: 900 });
const readAt = (run: RunBuilder, node: string, from: number) =>
  run.read('v', { process: 1, node, from, to: from + 10 });
const elected = (run: RunBuilder) =>
  run.status(500, 'n1', { role: 'leader', leader: 'n1' }).status(510, 'n2', { leader: 'n1' });
/**
 * During the partition, the leader n1 advances its commit index from 5 to 9.
 * @param commitIndex the commit index that the follower n2 reports during the partition
 */
const followed = (run: RunBuilder, commitIndex: number) =>
  run
    .status(1_100, 'n1', { role: 'leader', leader: 'n1', commitIndex: 5, lastLogIndex: 6 })
    .status(2_000, 'n2', { leader: 'n1', commitIndex, lastLogIndex: commitIndex })
    .status(2_100, 'n1', { role: 'leader', leader: 'n1', commitIndex: 9, lastLogIndex: 9 });

describe.each([
  ['elect a leader without a byte on any link', elected(silent())],
  ['replicate a value without a byte on any link', readAt(silent(), 'n2', 4_000)],
  ['follow a leader that is the only node to send no bytes', elected(runWith({ n1: 0, n2: 900, n3: 900 }))],
  ['use the links, but replicate a value across a partition', readAt(talking(), 'n2', 2_000)],
  ['use the links, but commit across a partition', followed(talking(), 8)],
])('nodes that %s', (_, run) => {
  const judgement = judge(run.build());

  test('are reported as a setup error, and fail no other property', () => {
    expect(judgement).toMatchObject({ verdict: 'error', exitCode: 4 });
    const failed = judgement.properties.filter(isFailure);
    expect(failed).toMatchObject([
      { name: 'lab', evidence: [{ summary: expect.stringContaining('RAFT_PEERS') }] },
    ]);
  });

  test('skip the properties that depend on partitions', () => {
    expect(judgement.notJudged.map(({ name }) => name)).toEqual(
      expect.arrayContaining(['quorum', 'available', 'coverage']),
    );
    expect(judgement.coverage).toMatchObject([{ notJudged: bypassed.reason }]);
  });
});

test.each([
  ['never exchange any information', readAt(silent(), 'n1', 2_000)],
  [
    'replicate the value after the heal',
    readAt(elected(talking()).status(2_900, 'n2', { term: 2 }), 'n2', 4_000),
  ],
  ['report only entries that the leader had before the partition', followed(talking(), 6)],
  [
    'learn the value from a compare-and-set',
    readAt(
      talking().cas('v', 'w', false, { process: 2, node: 'n2', from: 1_600, to: 1_610, outcome: 'fail' }),
      'n2',
      2_000,
    ),
  ],
])('nodes that %s still fail for a write without a quorum', (_, run) => {
  const { properties, exitCode, bypass } = judge(run.build());
  expect(properties.find(({ name }) => name === 'quorum')?.outcome).toBe('failed');
  expect({ exitCode, bypass }).toEqual({ exitCode: 1, bypass: undefined });
});

test('a follower may know a commit that the leader had not written to its own disk before the partition', () => {
  const run = talking()
    .status(1_100, 'n1', { role: 'leader', leader: 'n1', commitIndex: 8, lastLogIndex: 6 })
    .status(2_000, 'n2', { leader: 'n1', commitIndex: 8, lastLogIndex: 8 })
    .status(2_100, 'n1', { role: 'leader', leader: 'n1', commitIndex: 8, lastLogIndex: 8 });
  expect(judge(run.build()).bypass).toBeUndefined();
});

test('a stale read is a violation with or without the links', () => {
  const run = elected(silent()).read(null, { process: 1, from: 4_000, to: 4_010 });
  expect(judge(run.build())).toMatchObject({ verdict: 'fail', exitCode: 1 });
});

test("a follower whose commit index is ahead of a new leader's shows no bypass", () => {
  const run = talking()
    .status(1_100, 'n1', { role: 'leader', leader: 'n1', commitIndex: 5 })
    .status(2_000, 'n2', { leader: 'n1', commitIndex: 8 })
    .status(2_100, 'n1', { role: 'leader', leader: 'n1', commitIndex: 9 });
  expect(judge(run.build()).bypass).toBeUndefined();
});

describe('if the status has no log indexes, a write without a quorum', () => {
  const quorumIf = (second: Partial<Status>) => {
    const run = elected(talking()).status(2_900, 'n2', second).status(2_900, 'n3', { role: 'candidate' });
    return judge(run.build()).properties.find(({ name }) => name === 'quorum')?.outcome;
  };

  test('is inconclusive if enough nodes for a majority keep following', () => {
    expect(quorumIf({ leader: 'n1' })).toBe('inconclusive');
  });

  test.each([{ role: 'candidate' }, { term: 9 }] as const)(
    'fails if the last follower reports %j',
    (status) => {
      expect(quorumIf(status)).toBe('failed');
    },
  );
});

test.each([
  ['n3', 'shows a bypass', true],
  ['n2', 'shows no bypass', false],
])('a follower n2 whose leader sent captured RPCs only to %s %s', (to, _, isBypass) => {
  const { plan, history } = elected(talking())
    .observe(0, { f: 'setup', value: { proxy: { name: 'built-in' } } })
    .build();
  const call = { type: 'RequestVote', term: 1, lastLogIndex: 0, lastLogTerm: 0 } as const;
  const { bypass } = judge({ plan, history, messages: [{ time: 1, id: 1, from: 'n1', to, call }] });
  expect(bypass !== undefined).toBe(isBypass);
});
