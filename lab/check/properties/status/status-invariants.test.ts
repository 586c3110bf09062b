import { describe, expect, test } from '@jest/globals';
import type { Status } from '../../../formats/history/history.ts';
import { contractGuarantees, raftGuarantees } from '../../../formats/history/guarantees.ts';
import type { Facts } from '../../facts/facts.ts';
import { linesOf, MonitorScript } from '../../invariants/messages/testing/transcript.ts';
import { RunBuilder } from '../../testdata/run-builder.ts';
import { statusInvariants } from './status-invariants.ts';
import { mentioning, summaryOf } from '../../testdata/evidence.ts';

const leads = (term: number) => ({ role: 'leader' as const, term });

function reasons(run: Facts): string[] {
  const result = statusInvariants(run);
  return 'evidence' in result && result.outcome === 'failed'
    ? result.evidence.map(({ summary }) => summary)
    : [];
}

test('a node whose disk the lab has wiped may report a lower snapshotIndex', () => {
  const run = () =>
    new RunBuilder().allUp(1).status(10, 'n1', { snapshotIndex: 90 }).status(30, 'n1', { snapshotIndex: 0 });
  expect(reasons(run().build())).toHaveLength(1);
  expect(reasons(run().observe(20, { f: 'emptied', node: 'n1', value: {} }).build())).toEqual([]);
});

test.each([
  [false, 1],
  [true, 0],
])('with hasAdapter %s, a term below that of an idle status is %i violations', (hasAdapter, count) => {
  const run = new RunBuilder()
    .allUp(1)
    .status(10, 'n1', { role: 'idle', term: 44 })
    .status(30, 'n1', { term: 41 });
  expect(
    reasons({ ...run.build(), guarantees: hasAdapter ? raftGuarantees : contractGuarantees }),
  ).toHaveLength(count);
});

test.each([
  ['is ahead of its own disk', [9, 8], [12, 8], 0],
  ['was ahead of entries that a leader has replaced', [9, 8], [9, 6], 0],
  ['covers an entry that it has lost', [8, 8], [8, 6], 1],
])("a store's commit index that %s", (_, first, second, count) => {
  const run = new RunBuilder().allUp(1);
  for (const [at, [commitIndex, lastLogIndex]] of [first, second].entries())
    run.status(10 + 20 * at, 'n1', { commitIndex, lastLogIndex });
  expect(reasons({ ...run.build(), guarantees: raftGuarantees })).toHaveLength(count);
  expect(reasons(run.build())).toHaveLength(1);
});

describe('one leader per term', () => {
  const base = () => new RunBuilder().allUp(1);

  test('fails if two nodes each claim the same term twice', () => {
    const run = base()
      .status(10, 'n1', leads(3))
      .status(20, 'n1', leads(3))
      .status(30, 'n2', leads(3))
      .status(40, 'n2', leads(3))
      .build();
    expect(statusInvariants(run)).toMatchObject({ outcome: 'failed', concern: 'safety' });
    expect(statusInvariants(run)).toMatchObject({ evidence: [{ rule: 'one-leader-a-term' }] });
    expect(reasons(run)).toEqual([
      expect.stringMatching(mentioning('n1', 'n2', 3, '0.010 s', '0.020 s', '0.030 s', '0.040 s')),
    ]);
  });

  test('a claim that was made once does not count', () => {
    const run = base()
      .status(10, 'n1', leads(3))
      .status(20, 'n1', leads(3))
      .status(30, 'n2', leads(3))
      .status(40, 'n2', leads(4))
      .build();
    expect(statusInvariants(run)).toMatchObject({ outcome: 'passed' });
  });

  test('ignores two claims that are not consecutive', () => {
    const run = base()
      .status(10, 'n1', leads(3))
      .status(20, 'n1', leads(3))
      .status(30, 'n2', leads(3))
      .status(40, 'n2', { role: 'follower', term: 3 })
      .status(50, 'n2', leads(3))
      .build();
    expect(statusInvariants(run)).toMatchObject({ outcome: 'passed' });
  });

  test('ignores two claims from different incarnations', () => {
    const run = base()
      .status(10, 'n1', leads(3))
      .status(20, 'n1', leads(3))
      .status(30, 'n2', leads(3))
      .life(32, 'n2', 'down', 1)
      .life(35, 'n2', 'up', 2)
      .status(40, 'n2', leads(3), { life: 2 })
      .build();
    expect(statusInvariants(run)).toMatchObject({ outcome: 'passed' });
  });

  test('allows a deposed leader to still claim its old term', () => {
    const run = base();
    for (let at = 10; at < 100; at += 10) run.status(at, 'n1', leads(3)).status(at + 1, 'n2', leads(4));
    expect(statusInvariants(run.build())).toMatchObject({ outcome: 'passed' });
  });
});

describe('monotonic fields', () => {
  const base = () => new RunBuilder().allUp(1);

  test.each(['term', 'commitIndex', 'appliedIndex', 'snapshotIndex'] as const)(
    '%s must not decrease within an incarnation',
    (field) => {
      const run = base()
        .status(10, 'n1', { [field]: 9 })
        .status(20, 'n1', { [field]: 8 })
        .build();
      expect(reasons(run)).toEqual([expect.stringMatching(mentioning(field, 'n1', 9, 8))]);
    },
  );

  test.each(['term', 'snapshotIndex'] as const)('%s must not decrease across a restart', (field) => {
    const run = base()
      .status(10, 'n1', { [field]: 9 })
      .life(12, 'n1', 'down', 1)
      .life(15, 'n1', 'up', 2)
      .status(20, 'n1', { [field]: 8 }, { life: 2 })
      .build();
    expect(reasons(run)).toEqual([expect.stringMatching(mentioning(field, 'n1', 9, 8, 'restart'))]);
  });

  const restarted = (before: Partial<Status>) =>
    base().status(10, 'n1', before).life(20, 'n1', 'down', 1).life(30, 'n1', 'up', 2);

  test.each([
    ['term', 'terms-grow'],
    ['snapshotIndex', undefined],
  ])('a restart that %s has survived is not blamed for a later decrease', (field, rule) => {
    const run = restarted({ [field]: 9 })
      .status(40, 'n1', { [field]: 9 }, { life: 2 })
      .status(50, 'n1', { [field]: 8 }, { life: 2 });
    const result = statusInvariants(run.build());
    expect('evidence' in result && result.evidence.map((each) => each.rule)).toEqual([rule]);
  });

  test.each([
    [15, 'installs-news'],
    [3, 'snapshot-remembered'],
    [35, 'snapshot-remembered'],
  ])('a return to the snapshot that a leader sent at %i ms violates %s', (ms, rule) => {
    const { messages } = new MonitorScript(
      linesOf(`n2 > n1 snapshot term=1 last=8@1 at=${ms}ms\nn1 > n2 accepted term=1`),
    );
    const run = restarted({ snapshotIndex: 9 }).status(50, 'n1', { snapshotIndex: 8 }, { life: 2 });
    expect(statusInvariants({ ...run.build(), messages })).toMatchObject({ evidence: [{ rule }] });
  });

  test.each([
    { term: 8, life: 2, rules: [] },
    { term: 7, life: 2, rules: ['term-remembered'] },
    { term: 8, life: 1, rules: ['terms-grow'] },
  ])(
    'after term 9 with persistedTerm 8, term $term in life $life violates $rules',
    ({ term, life, rules }) => {
      const run = base().status(10, 'n1', { term: 9, persistedTerm: 8 });
      if (life === 2) run.life(12, 'n1', 'down', 1).life(15, 'n1', 'up', 2);
      expect(
        statusInvariants(run.status(20, 'n1', { term, persistedTerm: 0 }, { life }).build()),
      ).toMatchObject({
        evidence: rules.map((rule) => ({ rule })),
      });
    },
  );

  test.each(['commitIndex', 'appliedIndex'] as const)('%s may decrease across a restart', (field) => {
    const run = base()
      .status(10, 'n1', { [field]: 9 })
      .life(12, 'n1', 'down', 1)
      .life(15, 'n1', 'up', 2)
      .status(20, 'n1', { [field]: 0 }, { life: 2 })
      .build();
    expect(statusInvariants(run)).toMatchObject({ outcome: 'passed' });
  });

  test('does not compare overlapping polls', () => {
    const run = base()
      .status(30, 'n1', { commitIndex: 9 }, { asked: 20 })
      .status(40, 'n1', { commitIndex: 8 }, { asked: 10 })
      .build();
    expect(statusInvariants(run)).toMatchObject({ outcome: 'passed' });
  });

  test('assigns a poll that overlaps a restart to neither incarnation', () => {
    const run = base()
      .status(10, 'n1', { commitIndex: 9 })
      .life(12, 'n1', 'down', 1)
      .status(14, 'n1', { commitIndex: 0 }, { asked: 11 })
      .status(15, 'n1', { commitIndex: 0 }, { asked: 14 })
      .life(16, 'n1', 'up', 2)
      .status(18, 'n1', { commitIndex: 1 }, { asked: 15, life: 1 })
      .build();
    expect(statusInvariants(run)).toMatchObject({ outcome: 'passed' });
  });

  test('the log may shrink, but not below the commit index', () => {
    const shrinks = (to: number) =>
      base()
        .status(10, 'n1', { commitIndex: 5, lastLogIndex: 9 })
        .status(20, 'n1', { commitIndex: 5, lastLogIndex: to })
        .build();
    expect(statusInvariants(shrinks(5))).toMatchObject({ outcome: 'passed' });
    expect(reasons(shrinks(4))).toEqual([expect.stringMatching(mentioning('lastLogIndex', 4, 5))]);
  });
});

describe('equal hashes', () => {
  const base = () => new RunBuilder().allUp(1);
  const applied = (appliedHash: string, appliedIndex = 7) => ({ appliedIndex, appliedHash });

  test('fails different hashes at the same index, regardless of faults and of the time between them', () => {
    const run = base()
      .status(10, 'n1', applied('aa'))
      .write('a', { process: 0, from: 105, to: 525 })
      .cutOff(105, ['n3'])
      .status(520, 'n2', applied('bb'));
    expect(statusInvariants(run.build())).toMatchObject({ outcome: 'failed', concern: 'safety' });
    expect(reasons(run.build())).toEqual([
      expect.stringMatching(mentioning('n1', 'aa', '0.010 s', 'n2', 'bb', '0.520 s')),
    ]);
  });

  test('reports two diverged nodes once, with the first statuses that differ', () => {
    const run = base();
    for (let at = 5; at < 50; at += 1)
      run
        .status(at * 10, 'n1', applied(`a${at}`, at))
        .status(at * 10 + 1, 'n2', applied(at < 9 ? `a${at}` : 'b', at));
    expect(reasons(run.build())).toEqual([expect.stringMatching(mentioning('n1', 'a9', '0.090 s'))]);
  });

  test('a restarted node must reproduce its own earlier hashes', () => {
    const restarted = (appliedHash: string) =>
      base()
        .status(10, 'n1', applied('aa'))
        .status(11, 'n1', applied('ab', 8))
        .life(12, 'n1', 'down', 1)
        .life(15, 'n1', 'up', 2)
        .status(20, 'n1', applied(appliedHash), { life: 2 })
        .build();
    expect(statusInvariants(restarted('aa'))).toMatchObject({ outcome: 'passed' });
    expect(statusInvariants(restarted('cc'))).toMatchObject({ outcome: 'failed' });
  });

  test('a pass reports whether any hashes were compared', () => {
    const compared = base().status(110, 'n1', applied('aa')).status(120, 'n2', applied('aa')).build();
    expect(statusInvariants(compared)).toMatchObject({ examined: { hashes: 1 } });
    const alone = base().status(110, 'n1', applied('aa')).status(120, 'n1', applied('aa')).build();
    expect(statusInvariants(alone).skipped?.map(({ name }) => name)).toContain(
      'status-promises/equal-hashes',
    );
  });
});

describe('every voter applies the highest commit index', () => {
  const base = () =>
    new RunBuilder()
      .allUp(1)
      .status(90, 'n1', { commitIndex: 50, appliedIndex: 50 })
      .phase(100, 'recover')
      .status(150, 'n1', { commitIndex: 50, appliedIndex: 50 })
      .status(150, 'n2', { commitIndex: 50, appliedIndex: 50 });

  test('passes once every voter has applied it', () => {
    const run = base().status(160, 'n3', { appliedIndex: 50 }).phase(170, 'final-reads').phase(200, 'stop');
    expect(statusInvariants(run.build())).toMatchObject({ outcome: 'passed' });
  });

  test('is inconclusive if a voter stays behind without a confirmed stall', () => {
    const run = base()
      .phase(170, 'final-reads')
      .status(5_200, 'n3', { appliedIndex: 49 })
      .phase(6_000, 'stop');
    expect(statusInvariants(run.build())).toMatchObject({ outcome: 'inconclusive', concern: 'liveness' });
  });

  test('does not require an isolated voter to apply entries committed during the final reads', () => {
    const run = base()
      .status(160, 'n3', { appliedIndex: 50 })
      .phase(170, 'final-reads')
      .status(9_000, 'n1', { commitIndex: 90, appliedIndex: 90 })
      .status(9_000, 'n3', { appliedIndex: 50 })
      .phase(9_100, 'stop');
    expect(statusInvariants(run.build())).toMatchObject({ outcome: 'passed' });
  });
});

test('a run without any status response is inconclusive', () => {
  expect(statusInvariants(new RunBuilder().allUp(1).build())).toMatchObject({ outcome: 'inconclusive' });
});

describe('configurations in an idle cluster', () => {
  const known = (voters: string[], configIndex: number, appliedIndex = 9) => ({
    voters,
    learners: [],
    configIndex,
    commitIndex: 9,
    appliedIndex,
  });
  const three = ['n1', 'n2', 'n3'];
  const quiet = () => new RunBuilder().allUp(1).phase(10, 'recover');

  test('voters with the same applied index must report the same configuration', () => {
    const run = quiet()
      .status(20, 'n1', known(three, 4))
      .status(20, 'n2', known(['n1', 'n2'], 7))
      .build();
    expect(statusInvariants(run)).toMatchObject({ outcome: 'failed', concern: 'safety' });
    expect(reasons(run)[0]).toMatch(mentioning('n1', '0.020 s', 'n1, n2 and n3'));
  });

  test('ignores all but the last status of each voter, and voters that are still behind', () => {
    const late = quiet()
      .status(20, 'n1', known(three, 4))
      .status(20, 'n2', known(['n1', 'n2'], 2))
      .status(40, 'n2', known(three, 4))
      .build();
    expect(reasons(late)).toEqual([]);
    const behind = quiet()
      .status(20, 'n1', known(three, 4))
      .status(20, 'n2', known(['n1', 'n2'], 2, 3))
      .build();
    expect(reasons(behind)).toEqual([]);
  });

  test('a removed node may report an older configuration', () => {
    const run = new RunBuilder()
      .allUp(1)
      .change(2, 3, { from: three, to: ['n1', 'n2'] })
      .phase(10, 'recover')
      .status(20, 'n1', known(['n1', 'n2'], 7))
      .status(20, 'n3', known(three, 4))
      .build();
    expect(reasons(run)).toEqual([]);
  });
});

describe('configurations at any time', () => {
  const at = (configIndex: number, commitIndex: number, voters: string[], learners: string[] = []) => ({
    configIndex,
    commitIndex,
    voters,
    learners,
  });
  const two = ['n1', 'n2'];
  const three = ['n1', 'n2', 'n3'];
  const checkPair = (one: Partial<Status>, other: Partial<Status>) =>
    statusInvariants(new RunBuilder().allUp(1).status(10, 'n1', one).status(900, 'n2', other).build());

  test('a committed configuration must have the same members on every node', () => {
    const result = checkPair(at(7, 7, three), at(7, 30, two));
    expect(result).toMatchObject({ outcome: 'failed', concern: 'safety' });
    expect(result).toMatchObject({
      evidence: [{ rule: 'committed-never-changes', summary: expect.stringMatching(mentioning(7)) }],
    });
    expect(checkPair(at(7, 7, two, ['n3']), at(7, 30, two))).toMatchObject({ outcome: 'failed' });
    expect(checkPair(at(7, 7, three), at(7, 30, three.toReversed()))).toMatchObject({ outcome: 'passed' });
  });

  test('an uncommitted configuration may be overwritten by another leader', () => {
    expect(checkPair(at(7, 6, three), at(7, 30, two))).toMatchObject({ outcome: 'inconclusive' });
  });

  test('a node must not report a configuration older than one it has applied', () => {
    const knows = (appliedIndex: number, configIndex: number) => ({
      ...at(configIndex, 9, two),
      features: ['snapshot' as const],
      appliedIndex,
    });
    const factsOf = (...statuses: readonly Partial<Status>[]) => {
      const built = new RunBuilder().allUp(1).status(10, 'n1', at(7, 7, three));
      for (const [i, status] of statuses.entries()) built.status(20 + 10 * i, 'n2', status);
      return built.build();
    };
    const run = (...statuses: readonly Partial<Status>[]) => statusInvariants(factsOf(...statuses));
    const forgetful = run(knows(8, 4), knows(9, 4));
    expect(forgetful).toMatchObject({ outcome: 'failed', concern: 'safety' });
    expect(summaryOf(forgetful)).toMatch(mentioning('n2', 7, 'n1', '0.010 s', 8, '0.020 s', 4, '0.030 s'));
    expect(run(knows(6, 4), knows(9, 4))).toMatchObject({ outcome: 'passed' });
    const withoutSnapshots = { ...knows(8, 4), features: [] };
    expect(run(withoutSnapshots, withoutSnapshots)).toMatchObject({ outcome: 'passed' });
    const numberedByLab = {
      ...factsOf(knows(8, 4), knows(9, 4)),
      guarantees: { ...contractGuarantees, reportsExactStatus: false },
    } as const;
    expect(statusInvariants(numberedByLab)).toMatchObject({ outcome: 'passed' });
    expect(run(knows(8, 4), { ...knows(9, 7), voters: three })).toMatchObject({ outcome: 'passed' });
  });

  test('a node that is waiting to be added has no configuration', () => {
    expect(checkPair(at(0, 0, []), at(0, 30, three))).toMatchObject({ outcome: 'inconclusive' });
  });
});

describe('a removed leader', () => {
  const nodes = ['n1', 'n2', 'n3'];
  /** The response to the membership change in these tests has the configuration at index 10. */
  const removed = { ...leads(3), voters: ['n2', 'n3'], configIndex: 10, commitIndex: 10 };
  const reporting = (status: Partial<Status>, untilMs: number, everyMs = 100) => {
    const run = new RunBuilder().allUp(1).change(2, 9, { from: nodes, to: ['n2', 'n3'] });
    for (let ms = 10; ms <= untilMs; ms += everyMs) run.status(ms, 'n1', status);
    return reasons(run.build());
  };

  test('must step down within a second', () => {
    expect(reporting(removed, 1_000)).toEqual([]);
    expect(reporting(removed, 1_300)).toEqual([
      expect.stringMatching(mentioning('n1', '0.010 s', '1.11 s', 10)),
    ]);
  });

  test('may remain leader while its removal is uncommitted, while it is a voter, or if it stalled', () => {
    expect(reporting({ ...removed, commitIndex: 9 }, 3_000)).toEqual([]);
    expect(reporting({ ...removed, voters: ['n1', 'n2'] }, 3_000)).toEqual([]);
    expect(reporting(removed, 3_000, 700)).toEqual([]);
  });

  test('may remain leader during joint consensus, although its status lists only the new voters', () => {
    expect(reporting({ ...removed, configIndex: 8 }, 3_000)).toEqual([]);
  });
});
