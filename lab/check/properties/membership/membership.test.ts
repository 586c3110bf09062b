import { describe, expect, test } from '@jest/globals';
import type { MessageLine } from '../../../formats/history/messages.ts';
import { RunBuilder } from '../../testdata/run-builder.ts';
import { membership } from './membership.ts';
import { expectWording, mentioning, summaryOf } from '../../testdata/evidence.ts';

const five = ['n1', 'n2', 'n3', 'n4', 'n5'];
const four = ['n1', 'n2', 'n3', 'n4'];
const nodes = [...five, 'n6'];
const withFeature = { features: ['membership'] };
const isolated = { kind: 'partition', shape: 'isolate', target: 'n1', cut: 'hold' } as const;

/** Builds a run with five running voters and a spare node that is not started. */
function run(): RunBuilder {
  const built = new RunBuilder({ nodes, voters: five }).phase(0, 'start').phase(100, 'faults');
  for (const node of five) built.life(1, node, 'up', 1);
  return built.status(2, 'n1', withFeature);
}

/** Makes each of the given nodes report this status every 100 ms. */
function reporting(
  built: RunBuilder,
  voters: readonly string[],
  from: number,
  to: number,
  status: (ms: number) => Parameters<RunBuilder['status']>[2],
): RunBuilder {
  for (let ms = from; ms < to; ms += 100) for (const node of voters) built.status(ms, node, status(ms));
  return built;
}

test('is skipped, with the reason, if no change was requested', () => {
  const results = [run(), new RunBuilder().status(2, 'n1', {})].map((built) => membership(built.build()));
  for (const result of results)
    expect(result).toMatchObject({ name: 'membership', outcome: 'skipped', reason: expect.any(String) });
  expectWording('membership-skipped', ...results.map(summaryOf));
});

test('passes if a change succeeds, and counts the changes', () => {
  expect(membership(run().change(200, 300, { from: five, to: four }).build())).toMatchObject({
    outcome: 'passed',
    evidence: [{ summary: expect.stringContaining('1 × remove') }],
  });
});

describe('a successful change', () => {
  test.each([
    ['a different configuration', { index: 9, voters: five, learners: [], joint: null }],
    ['a joint configuration', { index: 9, voters: four, learners: [], joint: { outgoing: five } }],
    ['no readable configuration', null],
  ])('fails if the response has %s', (_name, response) => {
    expect(
      membership(run().change(200, 300, { from: five, to: four, answer: response }).build()),
    ).toMatchObject({
      outcome: 'failed',
      concern: 'safety',
      evidence: [{ summary: expect.stringMatching(mentioning('n1', 200)) }],
    });
  });
});

describe('a rejected change', () => {
  const committed = { voters: four, learners: [], configIndex: 8, commitIndex: 9 };
  const refused = (built: RunBuilder) => built.change(200, 300, { from: five, to: four, outcome: 'fail' });

  test('fails if it is committed anyway', () => {
    const result = membership(refused(run()).status(400, 'n3', committed).build());
    expect(result).toMatchObject({ outcome: 'failed', concern: 'safety' });
    expect(summaryOf(result)).toMatch(mentioning('n3', 'n1, n2, n3 and n4', 8));
  });

  test('may appear in a status while it is uncommitted', () => {
    expect(
      membership(
        refused(run())
          .status(400, 'n3', { ...committed, commitIndex: 7 })
          .build(),
      ),
    ).toHaveProperty('outcome', 'skipped');
  });

  test('may be committed by an identical request with an unknown outcome', () => {
    const built = refused(run().change(150, 190, { from: five, to: four, outcome: 'info' }));
    expect(membership(built.status(400, 'n3', committed).build())).toMatchObject({ outcome: 'passed' });
  });
});

describe('a new voter', () => {
  const joined = (applied: (ms: number) => number) => {
    const built = run()
      .life(150, 'n6', 'up', 1)
      .status(180, 'n1', { ...withFeature, commitIndex: 50 })
      .change(200, 300, { from: five, to: nodes });
    return reporting(built, ['n6'], 400, 6_000, (ms) => ({ appliedIndex: applied(ms) })).phase(6_000, 'heal');
  };

  test('counts once it has applied the entries committed before it joined', () => {
    expect(membership(joined((ms) => (ms > 3_000 ? 50 : 0)).build())).toHaveProperty(
      'examined.new voters',
      1,
    );
    expect(membership(joined(() => 49).build())).not.toHaveProperty('examined.new voters');
  });
});

describe('an isolated new node', () => {
  const outOfReach = { kind: 'partition', shape: 'isolate', target: 'spare', cut: 'hold' } as const;
  /** Builds a run in which n6 is isolated from 150 ms to 2 s, and is requested as a voter at 200 ms. */
  const granted = (at: number, nodesCut: readonly string[] = ['n6']) =>
    run()
      .step(150, 2_000, 's', outOfReach, { nodes: nodesCut })
      .life(170, 'n6', 'up', 1)
      .change(200, at, { from: five, to: nodes });

  test('must not become a voter', () => {
    const result = membership(granted(300).build());
    expect(result).toMatchObject({ outcome: 'failed', concern: 'safety' });
    expect(result).toMatchObject({
      evidence: [{ rule: 'promotes-caught-up', summary: expect.stringMatching(mentioning('n6')) }],
    });
  });

  test('may become a voter if only some of its links are cut', () => {
    const partly = run()
      .step(150, 2_000, 's', { ...outOfReach, others: 'n2' }, { nodes: ['n6'] })
      .life(170, 'n6', 'up', 1)
      .change(200, 300, { from: five, to: nodes });
    expect(membership(partly.build())).toMatchObject({ outcome: 'passed' });
  });

  test('may become a voter if it was reachable before or after the partition', () => {
    expect(membership(granted(2_100).build())).toMatchObject({ outcome: 'passed' });
    const before = run().change(120, 140, { from: five, to: five, learners: ['n6'] });
    const known = before.step(150, 2_000, 's', outOfReach, { nodes: ['n6'] });
    expect(membership(known.change(200, 300, { from: five, to: nodes }).build())).toMatchObject({
      outcome: 'passed',
    });
  });

  test('may become a voter if another node is on its side of the partition, or was started later', () => {
    expect(membership(granted(300, ['n5', 'n6']).build())).toMatchObject({ outcome: 'passed' });
    const later = granted(300).life(180, 'n7', 'up', 1);
    expect(membership(later.build())).toMatchObject({ outcome: 'passed' });
  });
});

describe('a removed node', () => {
  const removed = () => run().change(200, 300, { from: five, to: four });
  const climbing = (ms: number) => 1 + Math.floor(ms / 300);

  /**
   * Makes the voters' term rise every 300 ms, while the removed node n5 reports the given election counts. At the end
   * of each term, n1 has the given role.
   */
  function disrupted(
    built: RunBuilder,
    campaigns: (ms: number) => number,
    role: 'leader' | 'follower' = 'leader',
  ): RunBuilder {
    reporting(built, ['n1'], 400, 3_500, (ms) => ({
      ...withFeature,
      term: climbing(ms),
      role: ms % 300 === 200 ? role : 'follower',
    }));
    reporting(built, followers, 400, 3_500, (ms) => ({ ...withFeature, term: climbing(ms) }));
    return reporting(built, ['n5'], 400, 3_500, (ms) => ({
      ...withFeature,
      electionsStarted: campaigns(ms),
    })).phase(3_500, 'stop');
  }

  /** Returns a heartbeat of term 7, which ends at 2,100 ms, and its response. */
  function heartbeat(to: string, ms = 2_050, term = 7): MessageLine[] {
    const [time, id] = [ms * 1e6, five.indexOf(to)];
    const log = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
    return [
      { time, from: 'n1', to, id, call: { type: 'AppendEntries', term: 7, ...log } },
      { time, re: id, answer: { term, success: term === 7 } },
    ];
  }

  const followers = four.slice(1);
  const inContact = followers.flatMap((node) => heartbeat(node));

  test('fails if it deposes a leader with which every member is in contact', () => {
    const result = membership({ ...disrupted(removed(), climbing).build(), messages: inContact });
    expect(result).toMatchObject({ outcome: 'failed', concern: 'liveness' });
    expect(result).toMatchObject({
      evidence: [{ rule: 'removed-ignored', summary: expect.stringMatching(mentioning('n5')) }],
    });
  });

  test.each([
    ['the voters started the elections', climbing, climbing],
    ['the voters ignore its terms', () => 0, (ms: number) => 10 + climbing(ms)],
  ])('passes if %s', (_, elections, term) => {
    const built = removed();
    reporting(built, four, 400, 3_500, (ms) => ({
      ...withFeature,
      term: climbing(ms),
      electionsStarted: elections(ms),
    }));
    reporting(built, ['n5'], 400, 3_500, (ms) => ({
      ...withFeature,
      term: term(ms),
      electionsStarted: climbing(ms),
    }));
    expect(membership(built.phase(3_500, 'stop').build())).toMatchObject({ outcome: 'passed' });
  });

  test.each([
    ['one member may have timed out', [...heartbeat('n2', 1_900), ...heartbeat('n3'), ...heartbeat('n4')]],
    ['the leader got the term in a response', [...inContact, ...heartbeat('n5', 2_060, 8)]],
    ['nothing shows the contact', []],
  ])('is inconclusive if %s', (_, messages) => {
    const result = membership({ ...disrupted(removed(), climbing).build(), messages });
    expect(result).toMatchObject({ outcome: 'inconclusive' });
  });

  test('may raise the term of voters that have no leader', () => {
    expect(membership(disrupted(removed(), climbing, 'follower').build())).toMatchObject({
      outcome: 'passed',
    });
  });

  test('is not blamed for elections that it did not start', () => {
    expect(membership(disrupted(removed(), () => 1).build())).toMatchObject({ outcome: 'passed' });
  });

  test('is not blamed during a fault or a leadership transfer, or if its removal is uncertain', () => {
    const faulty = removed().step(400, 3_400, 's', isolated);
    expect(membership(disrupted(faulty, climbing).build())).toMatchObject({ outcome: 'passed' });
    const handedOver = [500, 1_000, 1_500, 2_000, 2_500, 3_000].reduce(
      (built, ms) => built.transfer(ms, 'n2'),
      removed(),
    );
    expect(membership(disrupted(handedOver, climbing).build())).toMatchObject({ outcome: 'passed' });
    const unknown = run().change(200, 300, { from: five, to: four, outcome: 'info' });
    expect(membership(disrupted(unknown, climbing).build())).toHaveProperty('outcome', 'skipped');
  });

  test('fails if it remains leader for more than a short time', () => {
    const leading = (until: number) =>
      membership(
        reporting(removed(), ['n5'], 300, 3_500, (ms) => ({
          ...withFeature,
          role: ms < until ? 'leader' : 'follower',
        }))
          .phase(3_500, 'stop')
          .build(),
      );
    expect(leading(4_000)).toMatchObject({ outcome: 'failed', concern: 'liveness' });
    expect(leading(2_000)).toMatchObject({ outcome: 'passed' });
  });
});

test('a stall in the check of the adapter fails a run without changes, unless it is expected', () => {
  const changeStall = { voters: ['n1', 'n2', 'n4'], majority: ['n1', 'n4'], exchanges: [], logs: 'nodes' };
  const facts = run()
    .observe(3, { f: 'setup', value: { hasAdapter: true, declares: [], changeStall } })
    .build();
  expect(membership(facts)).toMatchObject({
    outcome: 'failed',
    concern: 'liveness',
    evidence: [{ signature: 'stall: new voters' }],
  });
  expect(membership({ ...facts, accepts: () => true }).outcome).toBe('skipped');
});
