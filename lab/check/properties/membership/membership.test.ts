import { describe, expect, test } from '@jest/globals';
import { RunBuilder } from '../../testdata/run-builder.ts';
import { membership } from './membership.ts';
import { expectWording, mentioning, summaryOf } from '../../testdata/evidence.ts';

const five = ['n1', 'n2', 'n3', 'n4', 'n5'];
const four = ['n1', 'n2', 'n3', 'n4'];
const nodes = [...five, 'n6'];
const able = { features: ['membership'] };
const isolated = { kind: 'partition', shape: 'isolate', target: 'n1', cut: 'hold' } as const;

/** Five voters that run from the first second on, and a spare that does not. */
function run(): RunBuilder {
  const built = new RunBuilder({ nodes, voters: five }).phase(0, 'start').phase(100, 'faults');
  for (const node of five) built.life(1, node, 'up', 1);
  return built.status(2, 'n1', able);
}

/** Every voter has this status, every 100 ms. */
function saying(
  built: RunBuilder,
  voters: readonly string[],
  from: number,
  to: number,
  status: (ms: number) => Parameters<RunBuilder['status']>[2],
): RunBuilder {
  for (let ms = from; ms < to; ms += 100) for (const node of voters) built.status(ms, node, status(ms));
  return built;
}

test('is not judged without a request for a change, and says why', () => {
  const results = [run(), new RunBuilder().status(2, 'n1', {})].map((built) => membership(built.build()));
  for (const result of results)
    expect(result).toMatchObject({ name: 'membership', notJudged: expect.any(String) });
  expectWording('membership-skipped', ...results.map(summaryOf));
});

test('passes if a change is granted, and counts the changes', () => {
  expect(membership(run().change(200, 300, { from: five, to: four }).build())).toMatchObject({
    verdict: 'pass',
    evidence: [{ summary: expect.stringContaining('1 × remove') }],
  });
});

describe('granted', () => {
  test.each([
    ['another configuration', { index: 9, voters: five, learners: [], joint: null }],
    ['one that is still joint', { index: 9, voters: four, learners: [], joint: { outgoing: five } }],
    ['nothing that can be read', null],
  ])('with %s, it fails', (_name, answer) => {
    expect(membership(run().change(200, 300, { from: five, to: four, answer }).build())).toMatchObject({
      verdict: 'fail',
      concern: 'safety',
      evidence: [{ summary: expect.stringMatching(mentioning('n1', 200)) }],
    });
  });
});

describe('refused', () => {
  const committed = { voters: four, learners: [], configIndex: 8, commitIndex: 9 };
  const refused = (built: RunBuilder) => built.change(200, 300, { from: five, to: four, outcome: 'fail' });

  test('and committed all the same, it fails', () => {
    const result = membership(refused(run()).status(400, 'n3', committed).build());
    expect(result).toMatchObject({ verdict: 'fail', concern: 'safety' });
    expect(summaryOf(result)).toMatch(mentioning('n3', 'n1, n2, n3 and n4', 8));
  });

  test('may be in force as soon as it is appended', () => {
    expect(
      membership(
        refused(run())
          .status(400, 'n3', { ...committed, commitIndex: 7 })
          .build(),
      ),
    ).toHaveProperty('notJudged');
  });

  test('it may come of another request for the same, of unknown outcome', () => {
    const built = refused(run().change(150, 190, { from: five, to: four, outcome: 'info' }));
    expect(membership(built.status(400, 'n3', committed).build())).toMatchObject({ verdict: 'pass' });
  });
});

describe('never granted', () => {
  const tries = (built: RunBuilder, to: number, wanted = four) => {
    for (let ms = 200; ms < to; ms += 500)
      built.change(ms, ms + 100, {
        from: five,
        to: wanted,
        outcome: 'fail',
        error: '409 change-in-progress',
        goal: 1,
      });
    return built;
  };

  test('although nothing stood in its way, it fails', () => {
    const result = membership(tries(run(), 7_000).build());
    expect(result).toMatchObject({ verdict: 'fail', concern: 'liveness' });
    expect(JSON.stringify(result)).toContain('14 × n1: 409 change-in-progress');
  });

  test('before that could be expected, or while something did, it proves nothing', () => {
    expect(membership(tries(run(), 4_000).build())).toHaveProperty('notJudged');
    const faulty = run().step(3_000, 4_000, 's', isolated);
    expect(membership(tries(faulty, 7_000).build())).toHaveProperty('notJudged');
    const down = run().life(3_000, 'n5', 'down', 1);
    expect(membership(tries(down, 7_000).build())).toHaveProperty('notJudged');
  });

  test('a new voter has half a minute to catch up', () => {
    expect(membership(tries(run(), 29_000, nodes).build())).toHaveProperty('notJudged');
    expect(membership(tries(run(), 31_000, nodes).build())).toMatchObject({ verdict: 'fail' });
  });

  test('while the lab stood still, it is undecided', () => {
    expect(membership(tries(run(), 7_000).lag(3_000, 300).build())).toMatchObject({ verdict: 'undecided' });
  });
});

describe('a newcomer', () => {
  const joined = (applied: (ms: number) => number) => {
    const built = run()
      .life(150, 'n6', 'up', 1)
      .status(180, 'n1', { ...able, commitIndex: 50 })
      .change(200, 300, { from: five, to: nodes });
    return saying(built, ['n6'], 400, 6_000, (ms) => ({ appliedIndex: applied(ms) })).phase(6_000, 'heal');
  };

  test('that never applies the commits before it joined fails', () => {
    const result = membership(joined(() => 49).build());
    expect(result).toMatchObject({ verdict: 'fail', concern: 'liveness' });
    expect(summaryOf(result)).toMatch(mentioning('n6', '0.300 s'));
  });

  test('that does passes, and so does one that had no time', () => {
    expect(membership(joined((ms) => (ms > 3_000 ? 50 : 0)).build())).toMatchObject({ verdict: 'pass' });
    expect(
      membership(
        joined(() => 49)
          .step(2_000, 3_000, 's', isolated)
          .build(),
      ),
    ).toMatchObject({
      verdict: 'pass',
    });
  });
});

describe('a newcomer that no other node can reach', () => {
  const outOfReach = { kind: 'partition', shape: 'isolate', target: 'spare', cut: 'hold' } as const;
  /** n6 is cut off from 150 ms to 2 s, and asked for from 200 ms on. */
  const granted = (at: number, nodesCut: readonly string[] = ['n6']) =>
    run()
      .step(150, 2_000, 's', outOfReach, { nodes: nodesCut })
      .life(170, 'n6', 'up', 1)
      .change(200, at, { from: five, to: nodes });

  test('is no voter yet', () => {
    const result = membership(granted(300).build());
    expect(result).toMatchObject({ verdict: 'fail', concern: 'safety' });
    expect(result).toMatchObject({
      evidence: [{ rule: 'promotes-caught-up', summary: expect.stringMatching(mentioning('n6')) }],
    });
  });

  test('is one once it could be reached, after the cut or before it', () => {
    expect(membership(granted(2_100).build())).toMatchObject({ verdict: 'pass' });
    const before = run().change(120, 140, { from: five, to: five, learners: ['n6'] });
    const known = before.step(150, 2_000, 's', outOfReach, { nodes: ['n6'] });
    expect(membership(known.change(200, 300, { from: five, to: nodes }).build())).toMatchObject({
      verdict: 'pass',
    });
  });

  test('may be one if another node shares its side of the cut, or came after the cut', () => {
    expect(membership(granted(300, ['n5', 'n6']).build())).toMatchObject({ verdict: 'pass' });
    const later = granted(300).life(180, 'n7', 'up', 1);
    expect(membership(later.build())).toMatchObject({ verdict: 'pass' });
  });
});

describe('a removed node', () => {
  const removed = () => run().change(200, 300, { from: five, to: four });
  const climbing = (ms: number) => 1 + Math.floor(ms / 300);

  /** Terms climb among the voters, and n5, which left, campaigns. */
  function disturbed(built: RunBuilder, campaigns: (ms: number) => number): RunBuilder {
    saying(built, four, 400, 3_500, (ms) => ({ ...able, term: climbing(ms) }));
    return saying(built, ['n5'], 400, 3_500, (ms) => ({ ...able, electionsStarted: campaigns(ms) })).phase(
      3_500,
      'stop',
    );
  }

  test('and makes one election after another fails', () => {
    const result = membership(disturbed(removed(), climbing).build());
    expect(result).toMatchObject({ verdict: 'fail', concern: 'liveness' });
    expect(result).toMatchObject({
      evidence: [{ rule: 'removed-ignored', summary: expect.stringMatching(mentioning('n5')) }],
    });
  });

  test('is to blame on a busy machine too, as soon as that does not explain its elections', () => {
    const busy = (times: number) => {
      const run = removed();
      for (let n = 1; n <= times; n += 1) run.observe(1_000 + n, { f: 'processor-wait', value: { ms: 500 } });
      return membership(disturbed(run, climbing).build());
    };
    expect(busy(2)).toMatchObject({ verdict: 'fail' });
    expect(busy(9)).toMatchObject({ verdict: 'undecided' });
  });

  test('is not to blame for elections that are not its own', () => {
    expect(membership(disturbed(removed(), () => 1).build())).toMatchObject({ verdict: 'pass' });
  });

  test('is not blamed while a fault is in force, leadership is handed over, or it may still belong', () => {
    const faulty = removed().step(400, 3_400, 's', isolated);
    expect(membership(disturbed(faulty, climbing).build())).toMatchObject({ verdict: 'pass' });
    const handedOver = [500, 1_000, 1_500, 2_000, 2_500, 3_000].reduce(
      (built, ms) => built.transfer(ms, 'n2'),
      removed(),
    );
    expect(membership(disturbed(handedOver, climbing).build())).toMatchObject({ verdict: 'pass' });
    const unknown = run().change(200, 300, { from: five, to: four, outcome: 'info' });
    expect(membership(disturbed(unknown, climbing).build())).toHaveProperty('notJudged');
  });

  test('and still leads fails; for a moment it may', () => {
    const leading = (until: number) =>
      membership(
        saying(removed(), ['n5'], 300, 3_500, (ms) => ({ ...able, role: ms < until ? 'leader' : 'follower' }))
          .phase(3_500, 'stop')
          .build(),
      );
    expect(leading(4_000)).toMatchObject({ verdict: 'fail', concern: 'liveness' });
    expect(leading(2_000)).toMatchObject({ verdict: 'pass' });
  });
});
