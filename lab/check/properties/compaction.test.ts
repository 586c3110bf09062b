import { describe, expect, test } from '@jest/globals';
import { compaction } from './compaction.ts';
import { cutBetween, RunBuilder } from '../testdata/run-builder.ts';
import { expectWording, mentioning, summaryOf } from '../testdata/evidence.ts';
import { contractGuarantees } from '../../formats/history/guarantees.ts';

const reporting = (appliedIndex: number, snapshotIndex: number | undefined) =>
  new RunBuilder()
    .allUp(1)
    .status(10, 'n1', {
      features: ['snapshot'],
      appliedIndex,
      ...(snapshotIndex === undefined ? {} : { snapshotIndex }),
    })
    .build();

test('is skipped for nodes without the snapshot feature', () => {
  expect(compaction(new RunBuilder().allUp(1).status(10, 'n1', {}).build())).toHaveProperty(
    'outcome',
    'skipped',
  );
});

test('fails a log longer than ten times the threshold, and passes a shorter one that was compacted', () => {
  expect(compaction(reporting(1_001, 0))).toMatchObject({ outcome: 'failed' });
  expect(compaction(reporting(1_000, 0))).toHaveProperty('outcome', 'skipped');
  expect(compaction(reporting(90_000, 89_900))).toMatchObject({ outcome: 'passed' });
});

test('does not limit the log of a system with an adapter', () => {
  expect(
    compaction({ ...reporting(1_001, 0), guarantees: { ...contractGuarantees, keepsSizeLimits: false } }),
  ).toHaveProperty('outcome', 'skipped');
});

test('is inconclusive if the status has no snapshotIndex', () => {
  expect(compaction(reporting(5, undefined))).toMatchObject({ outcome: 'inconclusive' });
});

describe('a lagging node', () => {
  const nodes = ['n1', 'n2', 'n3'];
  const fault = { kind: 'fall-behind', target: 'n3', cut: 'close' } as const;
  const snapshot = { features: ['snapshot'] };
  const uncounted = expect.objectContaining({ name: 'compaction/catch-up' });

  /**
   * Builds a run in which n3 is partitioned. Its log ends at index `end`, and the other nodes have compacted
   * their logs up to index 500. After the heal at 2 s, n3 reports `applied` as its applied index.
   */
  function healed(end: number, applied: number): RunBuilder {
    const until = 9_000;
    const run = new RunBuilder().phase(0, 'start').allUp(1).phase(100, 'faults');
    run.step(200, 2_000, 's', fault, { nodes: ['n3'], rules: cutBetween(['n3'], ['n1', 'n2']) });
    for (const node of nodes)
      run.status(1_900, node, {
        ...snapshot,
        appliedIndex: end,
        lastLogIndex: end,
        snapshotIndex: node === 'n3' ? 0 : 500,
      });
    for (let ms = 2_100; ms < until; ms += 100)
      run.status(ms, 'n3', {
        ...snapshot,
        appliedIndex: applied,
        lastLogIndex: applied,
        snapshotIndex: applied,
      });
    return run.phase(until, 'heal');
  }

  test('passes if it catches up, and is named in the evidence', () => {
    expect(compaction(healed(300, 510).build())).toMatchObject({
      outcome: 'passed',
      evidence: [{ summary: expect.stringMatching(mentioning('n3')) }],
    });
  });

  test('is not counted if it never catches up, or needed no snapshot', () => {
    for (const run of [healed(300, 300), healed(600, 610)])
      expect(compaction(run.build())).toHaveProperty('skipped', expect.arrayContaining([uncounted]));
  });

  test('is counted although a node that has left the voters never compacted', () => {
    const run = healed(300, 510).status(1_950, 'n2', { ...snapshot, role: 'idle', snapshotIndex: 0 });
    expect(compaction(run.build())).toHaveProperty('examined.catch-ups', 1);
  });
});

describe('when no node is definitely a voter at the end', () => {
  /** Builds a run in which it is unknown whether n2 has replaced n1. */
  const uncertain = () =>
    new RunBuilder({ nodes: ['n1', 'n2'], voters: ['n1'] })
      .allUp(1)
      .change(2, 3, { from: ['n1'], to: ['n2'], outcome: 'info' })
      .status(10, 'n1', { features: ['snapshot'], appliedIndex: 5_000, snapshotIndex: 0 });

  test('the log bound is skipped, with the reason', () => {
    const result = compaction(uncertain().build());
    expect(result).toHaveProperty('outcome', 'skipped');
    expectWording('compaction-skipped', summaryOf(result));
  });

  test('the disk bound is still checked', () => {
    const usage = { peerBytesSent: {}, diskBytes: { n1: 190 * 1_024 * 1_024 } };
    expect(compaction(uncertain().observe(20, { f: 'usage', value: usage }).build())).toMatchObject({
      outcome: 'failed',
    });
  });
});

test('fails if the disk usage exceeds what a bounded log needs', () => {
  const disk = (mebibytes: number) =>
    compaction(
      new RunBuilder()
        .allUp(1)
        .status(10, 'n1', { features: ['snapshot'], appliedIndex: 5, snapshotIndex: 0 })
        .observe(20, {
          f: 'usage',
          value: { peerBytesSent: {}, diskBytes: { n1: mebibytes * 1_024 * 1_024 } },
        })
        .build(),
    );
  expect(disk(190)).toMatchObject({ outcome: 'failed', concern: 'safety' });
  expect(disk(180)).toMatchObject({ outcome: 'passed' });
});

test('a removed node need not compact its log', () => {
  const run = new RunBuilder()
    .allUp(1)
    .change(2, 3, { from: ['n1', 'n2', 'n3'], to: ['n2', 'n3'] })
    .status(10, 'n1', { features: ['snapshot'], appliedIndex: 5_000, snapshotIndex: 0 })
    .status(10, 'n2', { features: ['snapshot'], appliedIndex: 100, snapshotIndex: 50 });
  expect(compaction(run.build())).toMatchObject({ outcome: 'passed' });
});

test('an adapter is told that snapshots need snapshotIndex', () => {
  const run = new RunBuilder()
    .observe(0, { f: 'setup', value: { hasAdapter: true, declares: [] } })
    .allUp(1)
    .build();
  expect(JSON.stringify(compaction(run))).toContain('snapshotIndex');
});
