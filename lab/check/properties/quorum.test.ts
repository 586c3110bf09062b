import { describe, expect, test } from '@jest/globals';
import type { LinkRule } from '../../formats/history/history.ts';
import type { Fault } from '../../formats/plan/plan.ts';
import { factsOf } from '../facts/facts.ts';
import { quorum } from './quorum.ts';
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

/** From 1,010 ms to 2,000 ms these links are cut. */
const cut = (rules: readonly LinkRule[], run = base()): RunBuilder =>
  run.step(1_000, 2_000, 's', isolate, { rules });
const oneWay = (from: readonly string[], to: readonly string[]): LinkRule[] =>
  cutBetween(from, to).filter(({ flow }) => from.includes(flow.from));

/** The verdict on a write that n1 acknowledges between these times. */
const verdictOf = (run: RunBuilder, from = 1_100, to = 1_110, node = 'n1'): string => {
  const result = quorum(run.write('v', { process: 0, node, from, to }).build());
  return 'notJudged' in result ? 'not judged' : result.verdict;
};

describe('a write that is acknowledged while links are cut', () => {
  test('by a node that is alone is a violation, with any value, and says why', () => {
    const run = cut(cutBetween(['n1'], all)).write('v', { process: 0, from: 1_100, to: 1_110 });
    const result = quorum(run.build());
    expect(result).toMatchObject({ verdict: 'fail', concern: 'safety' });
    expect(summaryOf(result)).toMatch(mentioning('n1', '1.100 s', '1.110 s'));
    expect(result).toHaveProperty(
      'evidence.0.details',
      expect.arrayContaining([expect.stringMatching(mentioning('n1', 'n2, n3, n4 and n5'))]),
    );
  });

  test('a compare-and-set that swapped is a write; one that did not, and a read, may be answered by a lease', () => {
    const alone = () => cut(cutBetween(['n1'], all));
    const call = { process: 0, from: 1_100, to: 1_110 };
    expect(quorum(alone().cas(null, 'v', true, call).build())).toMatchObject({ verdict: 'fail' });
    expect(quorum(alone().cas(null, 'v', false, call).build())).toMatchObject({ verdict: 'pass' });
    expect(quorum(alone().read('v', call).build())).toHaveProperty('notJudged');
  });

  test('in one direction is a violation as well: a majority that cannot hear, or cannot be heard, is none', () => {
    expect(verdictOf(cut(oneWay(['n1'], all)))).toBe('fail');
    expect(verdictOf(cut(oneWay(all, ['n1'])))).toBe('fail');
  });

  test('is right if a majority is left, directly or over other nodes', () => {
    expect(verdictOf(cut(cutBetween(['n1', 'n2', 'n3'], ['n4', 'n5'])))).toBe('not judged');
    // A bridge: n3 hears both sides.
    expect(verdictOf(cut(cutBetween(['n1', 'n2'], ['n4', 'n5'])))).toBe('not judged');
    // n1 hears n2 only, which leads, say.
    expect(verdictOf(cut(cutBetween(['n1'], ['n3', 'n4', 'n5'])))).toBe('not judged');
    // Requests of n1 go by n2, and the answers come by n3.
    const roundabout = [...oneWay(['n1'], ['n3', 'n4', 'n5']), ...oneWay(['n2', 'n4', 'n5'], ['n1'])];
    expect(verdictOf(cut(roundabout))).toBe('not judged');
  });

  test('half of the nodes are no majority', () => {
    const four = ['n1', 'n2', 'n3', 'n4'];
    expect(verdictOf(cut(cutBetween(['n1', 'n2'], ['n3', 'n4']), base(four)))).toBe('fail');
  });

  test.each([
    ['began before the cut was in force', 1_005, 1_500],
    ['was answered after the cut began to be lifted', 1_500, 2_005],
    ['lies about the whole cut', 900, 2_100],
  ])('is no violation where it %s: it may have been committed then', (_, from, to) => {
    expect(verdictOf(cut(cutBetween(['n1'], all)), from, to)).not.toBe('fail');
  });

  test('is not judged while another fault is put in force, which may release held messages', () => {
    const slow: Fault = { kind: 'latency', target: 'all', latencyMs: 5, jitterMs: 0 };
    const run = () => cut(cutBetween(['n1'], all)).step(1_200, 1_300, 't', slow);
    expect(verdictOf(run(), 1_195, 1_205)).toBe('pass');
    expect(verdictOf(run(), 1_202, 1_208)).toBe('not judged');
    expect(verdictOf(run(), 1_220, 1_230)).toBe('fail');
  });

  test('a request that was first sent to the other side may have been committed there, and no one can have said so here', () => {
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
    expect(retried(cutBetween(['n1'], all))).toMatchObject({ verdict: 'fail' });
    // n1 hears the others: the answer may be that of the first attempt.
    expect(retried(oneWay(['n1'], all))).toHaveProperty('notJudged');
  });
});

describe('a write that is acknowledged while nodes do not run', () => {
  const kill: Fault = { kind: 'kill', target: 'majority' };
  const killed = (...nodes: string[]) => {
    const run = base().stage(1_000, 'k', 'begins', kill, { nodes });
    for (const node of nodes) run.life(1_001, node, 'down', 1);
    return run.stage(1_010, 'k', 'in-force', kill, { nodes }).stage(2_000, 'k', 'ends', kill, { nodes });
  };

  test('is a violation if a majority is down, until the first is started again', () => {
    expect(verdictOf(killed('n2', 'n3', 'n4'))).toBe('fail');
    expect(verdictOf(killed('n2', 'n3'))).toBe('not judged');
    expect(verdictOf(killed('n2', 'n3', 'n4'), 2_010, 2_020)).toBe('not judged');
  });

  test('is a violation if a majority stands still', () => {
    const pause: Fault = { kind: 'pause', target: 'majority' };
    const run = () => base().step(1_000, 2_000, 'p', pause, { nodes: ['n2', 'n3', 'n4'] });
    expect(verdictOf(run())).toBe('fail');
    // Another step killed one of them and started it again: it runs, although the pause is in force.
    expect(verdictOf(run().life(1_020, 'n4', 'down', 1).life(1_050, 'n4', 'up', 2))).toBe('not judged');
  });

  test('a node that is being added may carry messages before it is up', () => {
    const add: Fault = { kind: 'membership', change: 'add', target: 'spare' };
    const run = () => cut(cutBetween(['n1'], all), base(five, [...five, 'n6']));
    expect(verdictOf(run())).toBe('fail');
    expect(verdictOf(run().stage(1_050, 'm', 'begins', add, { nodes: ['n6'] }))).toBe('not judged');
  });
});

describe('the voters', () => {
  test('are unknown if others than the lab change the configuration', () => {
    const run = cut(cutBetween(['n1'], all)).write('v', { process: 0, from: 1_100, to: 1_110 });
    const facts = run.build();
    const plan = { ...facts.plan, othersChangeVoters: true };
    expect(quorum({ ...facts, plan })).toHaveProperty('notJudged');
  });

  test('a single voter needs no one', () => {
    const run = base(['n1'], five);
    expect(verdictOf(cut(cutBetween(['n1'], all), run))).toBe('not judged');
  });

  test('a majority of any configuration that may be in force is enough', () => {
    const changed = (outcome: 'ok' | 'info') =>
      cut(cutBetween(['n1'], all)).change(500, 600, { from: five, to: ['n1'], outcome });
    expect(verdictOf(changed('ok'))).toBe('not judged');
    expect(verdictOf(changed('info'))).toBe('not judged');
    const back = changed('ok').change(1_020, 1_030, { from: ['n1'], to: five });
    expect(verdictOf(back)).toBe('fail');
  });
});

describe('a node that has sent its peers nothing', () => {
  const three = ['n1', 'n2', 'n3'];
  const counted = (...counts: Record<string, number>[]) => {
    const run = base(three);
    counts.forEach((peerBytesSent, i) =>
      run.observe(200 + 1_000 * i, { f: 'usage', value: { peerBytesSent, diskBytes: {} } }),
    );
    return run;
  };
  const none = { n1: 0, n2: 0, n3: 0 };

  test('cannot acknowledge a write: no one else has heard of it', () => {
    const result = quorum(counted(none, none, none).write('v', { process: 0, from: 300, to: 310 }).build());
    expect(result).toMatchObject({ verdict: 'fail' });
    expectWording(
      'no-bytes-sent',
      summaryOf(result),
      ...('evidence' in result ? (result.evidence[0]?.details ?? []) : []),
    );
    // That the others talk to each other does not help: they have not heard of it from n1.
    expect(verdictOf(counted(none, { n1: 0, n2: 9, n3: 9 }, none), 300, 310)).toBe('fail');
  });

  test('is known to be silent only up to the count before: the next may have begun long before its line', () => {
    expect(verdictOf(counted(none, none, none), 1_190, 1_199)).toBe('fail');
    expect(verdictOf(counted(none, none, none), 1_190, 1_210)).not.toBe('fail');
    expect(verdictOf(counted(none, none, none), 1_300, 1_310)).toBe('not judged');
  });

  test('nothing is known if the cluster counts no bytes', () => {
    expect(verdictOf(counted({}, {}, {}), 300, 310)).toBe('not judged');
  });

  test('a majority that talks to each other is enough, if all others are silent', () => {
    expect(verdictOf(counted(none, { ...none, n1: 5, n2: 5 }, none), 300, 310)).toBe('not judged');
  });
});

describe('a change that is granted while links are cut', () => {
  const away = cutBetween(['n1', 'n2', 'n3'], ['n4', 'n5']);
  const granted = (to: readonly string[], from = 1_100, until = 1_110, rules = away): string => {
    const result = quorum(cut(rules).change(from, until, { from: five, to }).build());
    return 'notJudged' in result ? 'not judged' : result.verdict;
  };

  test('of several voters needs a majority of those before it and of those after it', () => {
    expect(granted(['n1', 'n4', 'n5'])).toBe('fail');
    expect(granted(['n1', 'n2', 'n4'])).not.toBe('fail');
  });

  test('that is in force already needs nobody', () => {
    expect(granted(five, 1_100, 1_110, cutBetween(['n1'], all))).not.toBe('fail');
  });

  test('of one voter needs either', () => {
    expect(granted(['n1', 'n3', 'n4', 'n5'])).not.toBe('fail');
    expect(
      granted(['n1', 'n3', 'n4', 'n5'], 1_100, 1_110, cutBetween(['n1', 'n2'], ['n3', 'n4', 'n5'])),
    ).toBe('fail');
  });

  test('is no violation if it was asked for before the cut, or answered after it', () => {
    expect(granted(['n1', 'n4', 'n5'], 900, 1_110)).not.toBe('fail');
    expect(granted(['n1', 'n4', 'n5'], 1_100, 2_100)).not.toBe('fail');
  });
});
