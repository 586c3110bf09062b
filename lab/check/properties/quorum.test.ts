import { describe, expect, test } from '@jest/globals';
import type { LinkRule } from '../../formats/history/history.ts';
import type { Fault } from '../../formats/plan/plan.ts';
import { factsOf, type Facts } from '../facts/facts.ts';
import { raftGuarantees } from '../../formats/history/guarantees.ts';
import { notesOn } from '../notes/notes.ts';
import { isServedWithoutQuorum, quorum } from './quorum.ts';
import { cutBetween, RunBuilder } from '../testdata/run-builder.ts';
import { expectWording, mentioning, summaryOf } from '../testdata/evidence.ts';

const five = ['n1', 'n2', 'n3', 'n4', 'n5'];
const isolate: Fault = { kind: 'partition', shape: 'isolate', target: 'n1', cut: 'black-hole' };
const all = ['n2', 'n3', 'n4', 'n5'];

const base = (voters = five, nodes = voters): RunBuilder => {
  const run = new RunBuilder({ nodes, voters }).phase(0, 'start');
  for (const node of voters) run.life(1, node, 'up', 1);
  return run.phase(100, 'faults').phase(10_000, 'heal');
};

/** Adds a partition with these link rules, which is active from 1,010 ms to 2,000 ms. */
const cut = (rules: readonly LinkRule[], run = base()): RunBuilder =>
  run.step(1_000, 2_000, 's', isolate, { rules });
const oneWay = (from: readonly string[], to: readonly string[]): LinkRule[] =>
  cutBetween(from, to).filter(({ flow }) => from.includes(flow.from));

/** Returns the verdict for a write that `node` receives at `from` ms and acknowledges at `to` ms. */
const outcomeOf = (run: RunBuilder, from = 1_100, to = 1_110, node = 'n1'): string => {
  const result = quorum(run.write('v', { process: 0, node, from, to }).build());
  return result.outcome;
};

describe('a write that is acknowledged while links are cut', () => {
  test('is a violation on an isolated node, and the evidence lists the cut links', () => {
    const run = cut(cutBetween(['n1'], all)).write('v', { process: 0, from: 1_100, to: 1_110 });
    const result = quorum(run.build());
    expect(result).toMatchObject({ outcome: 'failed', concern: 'safety' });
    expect(summaryOf(result)).toMatch(mentioning('n1', '1.100 s', '1.110 s'));
    expect(result).toHaveProperty(
      'evidence.0.details',
      expect.arrayContaining([expect.stringMatching(mentioning('n1', 'n2, n3, n4 and n5'))]),
    );
  });

  test('names the confirmed voters apart from those of a pending change', () => {
    const three = five.slice(0, 3);
    const run = base(three, five).change(200, 300, { from: three, to: five.slice(0, 4), outcome: 'info' });
    cut(cutBetween(['n1'], all), run).write('v', { process: 0, from: 1_100, to: 1_110 });
    expect(summaryOf(quorum(run.build()))).toMatch(/of n1, n2 and n3 \(.*pending.* n1, n2, n3 and n4\)/);
  });

  test('includes a compare-and-set that swapped, but not a mismatch or a read, which a lease may serve', () => {
    const alone = () => cut(cutBetween(['n1'], all));
    const call = { process: 0, from: 1_100, to: 1_110 };
    expect(quorum(alone().cas(null, 'v', true, call).build())).toMatchObject({ outcome: 'failed' });
    expect(quorum(alone().cas(null, 'v', false, call).build())).toMatchObject({ outcome: 'passed' });
    expect(quorum(alone().read('v', call).build())).toHaveProperty('outcome', 'skipped');
  });

  test('is a violation under a one-way partition in either direction', () => {
    expect(outcomeOf(cut(oneWay(['n1'], all)))).toBe('failed');
    expect(outcomeOf(cut(oneWay(all, ['n1'])))).toBe('failed');
  });

  test('is allowed if a majority is reachable, directly or through other nodes', () => {
    expect(outcomeOf(cut(cutBetween(['n1', 'n2', 'n3'], ['n4', 'n5'])))).toBe('skipped');
    // A bridge partition: n3 is connected to both sides.
    expect(outcomeOf(cut(cutBetween(['n1', 'n2'], ['n4', 'n5'])))).toBe('skipped');
    // n1 is connected only to n2, which could be the leader.
    expect(outcomeOf(cut(cutBetween(['n1'], ['n3', 'n4', 'n5'])))).toBe('skipped');
    // Requests from n1 travel through n2, and the responses return through n3.
    const roundabout = [...oneWay(['n1'], ['n3', 'n4', 'n5']), ...oneWay(['n2', 'n4', 'n5'], ['n1'])];
    expect(outcomeOf(cut(roundabout))).toBe('skipped');
  });

  test('is a violation if exactly half of the nodes are reachable', () => {
    const four = ['n1', 'n2', 'n3', 'n4'];
    expect(outcomeOf(cut(cutBetween(['n1', 'n2'], ['n3', 'n4']), base(four)))).toBe('failed');
  });

  test.each([
    ['started before the partition was active', 1_005, 1_500],
    ['completed after the heal started', 1_500, 2_005],
    ['spans the whole partition', 900, 2_100],
  ])('is not a violation if it %s, since it may have committed outside the partition', (_, from, to) => {
    expect(outcomeOf(cut(cutBetween(['n1'], all)), from, to)).not.toBe('failed');
  });

  test('is not checked while another fault is being injected, which may release held messages', () => {
    const slow: Fault = { kind: 'latency', target: 'all', latencyMs: 5, jitterMs: 0 };
    const run = () => cut(cutBetween(['n1'], all)).step(1_200, 1_300, 't', slow);
    expect(outcomeOf(run(), 1_195, 1_205)).toBe('passed');
    expect(outcomeOf(run(), 1_202, 1_208)).toBe('skipped');
    expect(outcomeOf(run(), 1_220, 1_230)).toBe('failed');
  });

  test('is allowed if an earlier attempt went to the majority, but only if the result could have come back', () => {
    const retried = (cuts: readonly LinkRule[]) => {
      const { plan, history } = cut(cuts)
        .write('v', { process: 0, node: 'n1', from: 1_100, to: 1_200 })
        .build();
      const attempts = [
        { node: 'n3', time: 1_100e6, result: 'timeout' },
        { node: 'n1', time: 1_150e6, result: 'ok' },
      ];
      const resent = history.map((event) =>
        event.process === 0 && event.type === 'ok' ? { ...event, attempts } : event,
      );
      return quorum(factsOf({ plan, history: resent }));
    };
    expect(retried(cutBetween(['n1'], all))).toMatchObject({ outcome: 'failed' });
    // n1 still receives messages from the others, so it may return the result of the first attempt.
    expect(retried(oneWay(['n1'], all))).toHaveProperty('outcome', 'skipped');
  });
});

describe('a write that is acknowledged while nodes are not running', () => {
  const kill: Fault = { kind: 'kill', target: 'majority' };
  const killed = (...nodes: string[]) => {
    const run = base().stage(1_000, 'k', 'begins', kill, { nodes });
    for (const node of nodes) run.life(1_001, node, 'down', 1);
    return run.stage(1_010, 'k', 'in-force', kill, { nodes }).stage(2_000, 'k', 'ends', kill, { nodes });
  };

  test('is a violation if a majority is down, until the restart begins', () => {
    expect(outcomeOf(killed('n2', 'n3', 'n4'))).toBe('failed');
    expect(outcomeOf(killed('n2', 'n3'))).toBe('skipped');
    expect(outcomeOf(killed('n2', 'n3', 'n4'), 2_010, 2_020)).toBe('skipped');
  });

  test('is a violation if a majority is paused', () => {
    const pause: Fault = { kind: 'pause', target: 'majority' };
    const run = () => base().step(1_000, 2_000, 'p', pause, { nodes: ['n2', 'n3', 'n4'] });
    expect(outcomeOf(run())).toBe('failed');
    // Another step killed and restarted n4, so it is running although the pause is still active.
    expect(outcomeOf(run().life(1_020, 'n4', 'down', 1).life(1_050, 'n4', 'up', 2))).toBe('skipped');
  });

  test('is allowed if a node that is being added could have relayed messages', () => {
    const add: Fault = { kind: 'membership', change: 'add', target: 'spare' };
    const run = () => cut(cutBetween(['n1'], all), base(five, [...five, 'n6']));
    expect(outcomeOf(run())).toBe('failed');
    expect(outcomeOf(run().stage(1_050, 'm', 'begins', add, { nodes: ['n6'] }))).toBe('skipped');
  });
});

describe('the voters', () => {
  test('are unknown if the configuration is changed outside the lab', () => {
    const run = cut(cutBetween(['n1'], all)).write('v', { process: 0, from: 1_100, to: 1_110 });
    const facts = run.build();
    const plan = { ...facts.plan, othersChangeVoters: true };
    expect(quorum({ ...facts, plan })).toHaveProperty('outcome', 'skipped');
  });

  test('a single voter is a majority on its own', () => {
    const run = base(['n1'], five);
    expect(outcomeOf(cut(cutBetween(['n1'], all), run))).toBe('skipped');
  });

  test('a majority of any possible configuration is enough', () => {
    const changed = (outcome: 'ok' | 'info') =>
      cut(cutBetween(['n1'], all)).change(500, 600, { from: five, to: ['n1'], outcome });
    expect(outcomeOf(changed('ok'))).toBe('skipped');
    expect(outcomeOf(changed('info'))).toBe('skipped');
    const back = changed('ok').change(1_020, 1_030, { from: ['n1'], to: five });
    expect(outcomeOf(back)).toBe('failed');
  });

  test('so is a majority of the previous one, unless its nodes have reported the change or kept following', () => {
    const [old, four] = [
      ['n1', 'n2', 'n3'],
      ['n1', 'n2', 'n3', 'n4'],
    ];
    const grown = () =>
      cut(cutBetween(['n1', 'n2'], ['n3', 'n4']), base(old, four)).change(500, 600, {
        at: 'n3',
        from: old,
        to: four,
      });
    const following = (term: number) =>
      grown()
        .status(700, 'n1', { voters: four })
        .status(700, 'n2', { role: 'follower', term: 1 })
        .status(1_200, 'n2', { role: 'follower', term });
    expect([1, 2].map((term) => outcomeOf(following(term)))).toEqual(['failed', 'skipped']);
    expect(outcomeOf(grown())).toBe('skipped');
    expect(outcomeOf(grown().status(700, 'n1', { voters: four }))).toBe('skipped');
    expect(outcomeOf(grown().status(700, 'n1', { voters: four }).status(700, 'n2', { voters: four }))).toBe(
      'failed',
    );
  });
});

describe('a node that has sent nothing to its peers', () => {
  const three = ['n1', 'n2', 'n3'];
  const counted = (...counts: Record<string, number>[]) => {
    const run = base(three);
    counts.forEach((peerBytesSent, i) =>
      run.observe(200 + 1_000 * i, { f: 'usage', value: { peerBytesSent, diskBytes: {} } }),
    );
    return run;
  };
  const none = { n1: 0, n2: 0, n3: 0 };

  test('must not acknowledge a write, since no other node can have received it', () => {
    const result = quorum(counted(none, none, none).write('v', { process: 0, from: 300, to: 310 }).build());
    expect(result).toMatchObject({ outcome: 'failed' });
    expectWording(
      'no-bytes-sent',
      summaryOf(result),
      ...('evidence' in result ? (result.evidence[0]?.details ?? []) : []),
    );
    // Traffic between n2 and n3 does not help, because n1 never sent them the write.
    expect(outcomeOf(counted(none, { n1: 0, n2: 9, n3: 9 }, none), 300, 310)).toBe('failed');
  });

  test('is known to be silent only up to the previous usage event, since a count may be sampled long before its event', () => {
    expect(outcomeOf(counted(none, none, none), 1_190, 1_199)).toBe('failed');
    expect(outcomeOf(counted(none, none, none), 1_190, 1_210)).not.toBe('failed');
    expect(outcomeOf(counted(none, none, none), 1_300, 1_310)).toBe('skipped');
  });

  test('cannot be detected if the cluster does not count bytes', () => {
    expect(outcomeOf(counted({}, {}, {}), 300, 310)).toBe('skipped');
  });

  test('does not matter if a majority of other nodes exchanges messages', () => {
    expect(outcomeOf(counted(none, { ...none, n1: 5, n2: 5 }, none), 300, 310)).toBe('skipped');
  });
});

describe('a membership change that succeeds while links are cut', () => {
  const away = cutBetween(['n1', 'n2', 'n3'], ['n4', 'n5']);
  const granted = (to: readonly string[], from = 1_100, until = 1_110, rules = away): string => {
    const result = quorum(cut(rules).change(from, until, { from: five, to }).build());
    return result.outcome;
  };

  test('needs a majority of both the old and the new voters if several voters change', () => {
    expect(granted(['n1', 'n4', 'n5'])).toBe('failed');
    expect(granted(['n1', 'n2', 'n4'])).not.toBe('failed');
  });

  test('needs no quorum if the configuration is unchanged', () => {
    expect(granted(five, 1_100, 1_110, cutBetween(['n1'], all))).not.toBe('failed');
  });

  test('needs a majority of either the old or the new voters if one voter changes', () => {
    expect(granted(['n1', 'n3', 'n4', 'n5'])).not.toBe('failed');
    expect(
      granted(['n1', 'n3', 'n4', 'n5'], 1_100, 1_110, cutBetween(['n1', 'n2'], ['n3', 'n4', 'n5'])),
    ).toBe('failed');
  });

  test('is not a violation if it was requested before the partition, or completed after it', () => {
    expect(granted(['n1', 'n4', 'n5'], 900, 1_110)).not.toBe('failed');
    expect(granted(['n1', 'n4', 'n5'], 1_100, 2_100)).not.toBe('failed');
  });
});

describe('a store with an adapter', () => {
  const [three, four] = [five.slice(0, 3), five.slice(0, 4)];
  const call = { process: 0, from: 1_100, to: 1_110 };
  const split = (voters: string[], near: number) =>
    cut(cutBetween(voters.slice(0, near), voters.slice(near)), base(voters));
  const asStore = (run: RunBuilder) => ({
    ...run.build(),
    guarantees: raftGuarantees,
    hasTransparentLinks: true as const,
  });
  const adviceIn = (facts: Facts) => notesOn(facts).filter((note) => note.includes('half'));

  test.each([
    ['a write on two of four', () => split(four, 2).write('v', call)],
    ['a write on one of two', () => split(five.slice(0, 2), 1).write('v', call)],
    [
      'a change on half of the new voters',
      () => split(three, 1).change(1_100, 1_110, { from: three, to: ['n1', 'n2'] }),
    ],
    [
      'a change on half of the old voters',
      () => split(four, 2).change(1_100, 1_110, { from: four, to: five }),
    ],
  ])('gets only advice for %s, which fails a node of the contract', (_, run) => {
    expect(quorum(asStore(run()))).toMatchObject({ outcome: 'passed', examined: { 'commits on half': 1 } });
    expect(adviceIn(asStore(run()))).toEqual([expect.stringMatching(mentioning('n1', '1.11 s'))]);
    expect(quorum(run().build())).toMatchObject({ outcome: 'failed' });
    expect(adviceIn(run().build())).toEqual([]);
  });

  test.each([
    ['a write on one of four', split(four, 1).write('v', call)],
    ['a write on two of five', split(five, 2).write('v', call)],
    ['a change on one of four', split(four, 1).change(1_100, 1_110, { from: four, to: three })],
  ])('fails for %s', (_, run) => {
    expect(quorum(asStore(run))).toMatchObject({ outcome: 'failed' });
    expect(adviceIn(asStore(run))).toEqual([]);
  });

  test('gets no advice for a write that may have committed after the heal', () => {
    const facts = asStore(split(four, 2).write('v', { ...call, to: 2_100 }));
    expect(quorum(facts)).toEqual(expect.objectContaining({ outcome: 'passed', examined: { writes: 1 } }));
    expect(adviceIn(facts)).toEqual([]);
  });

  test('may confirm a read with half of its voters', () => {
    const isAlone = (facts: Facts) => facts.operations.map((read) => isServedWithoutQuorum(facts, read));
    const reading = (near: number) => split(four, near).read(null, call);
    expect([asStore(reading(2)), asStore(reading(1)), reading(2).build()].flatMap(isAlone)).toEqual([
      false,
      true,
      true,
    ]);
  });

  test('is not accused if a bypass could have brought the write to half of its voters', () => {
    const run = split(four, 1)
      .status(900, 'n1', { role: 'leader' })
      .status(1_500, 'n2', { role: 'follower' })
      .write('v', call);
    expect([asStore(run), run.build()].map(quorum)).toMatchObject([
      { outcome: 'inconclusive' },
      { outcome: 'failed' },
    ]);
  });
});
