import { describe, expect, test } from '@jest/globals';
import { available, isStuck, quietMsNeeded } from './available.ts';
import { cutBetween, RunBuilder } from '../testdata/run-builder.ts';
import { mentioning, summaryOf } from '../testdata/evidence.ts';

const nodes = ['n1', 'n2', 'n3'];
const endMs = 20_000;

/** Builds a run with three nodes, in which n1 is isolated from 1 s to 19 s. */
function isolated(): RunBuilder {
  return new RunBuilder()
    .allUp(1)
    .phase(100, 'faults')
    .step(
      1_000,
      19_000,
      's',
      { kind: 'partition', shape: 'isolate', target: 'n1', cut: 'black-hole' },
      {
        nodes: ['n1'],
        rules: cutBetween(['n1'], ['n2', 'n3']),
      },
    )
    .phase(endMs, 'heal');
}

/** Adds a read and a write at each of the given nodes every 100 ms. */
function load(
  run: RunBuilder,
  at: readonly string[],
  from: number,
  to: number,
  outcome: 'ok' | 'fail',
): RunBuilder {
  for (let ms = from; ms < to; ms += 100)
    for (const node of at) {
      const about = { node, from: ms, to: ms + 20, outcome };
      run.write(`${node}-${ms}`, { ...about, process: 10 + nodes.indexOf(node) });
      run.read('a', { ...about, process: 20 + nodes.indexOf(node) });
    }
  return run;
}

describe('available', () => {
  test('passes if the majority serves requests after an election', () => {
    const run = load(isolated(), nodes, 1_000, 5_000, 'fail');
    expect(available(load(run, ['n2'], 5_000, 19_000, 'ok').build())).toMatchObject({ verdict: 'pass' });
  });

  test('fails if the majority never serves a request', () => {
    const result = available(load(isolated(), nodes, 150, 19_000, 'fail').build());
    expect(result).toMatchObject({ verdict: 'fail', concern: 'liveness' });
    expect(summaryOf(result)).toMatch(mentioning('n2 and n3'));
  });

  test.each([
    ['undecided', 19_000],
    ['fail', 5_000],
  ])('is %s if the leader commits old entries until %d ms of an outage', (verdict, untilMs) => {
    const run = load(isolated(), nodes, 150, 19_000, 'fail');
    for (let ms = 1_000; ms < 19_000; ms += 500)
      run.status(ms, 'n2', { role: 'leader', lastLogIndex: 20_000, commitIndex: Math.min(ms, untilMs) });
    expect(available(run.build())).toMatchObject({ verdict });
  });

  test('cites no response that came after the outage', () => {
    const run = load(isolated(), nodes, 150, 18_900, 'fail');
    const facts = run.read('a', { process: 30, node: 'n2', from: 18_950, to: 19_500 }).build();
    const invoke = facts.history.find(({ process }) => process === 30);
    expect(available(facts)).toHaveProperty('evidence.0.events.2', invoke?.index);
  });

  test('fails if the majority stops serving requests', () => {
    const run = load(isolated(), ['n2', 'n3'], 1_100, 8_000, 'ok');
    const result = available(load(run, ['n2', 'n3'], 8_000, 19_000, 'fail').build());
    expect(result).toMatchObject({ verdict: 'fail' });
    expect(summaryOf(result)).toMatch(mentioning('7.92 s', '19 s'));
  });

  test('does not blame a leader that got no request before the one that ended the gap', () => {
    const run = load(isolated(), ['n2', 'n3'], 1_100, 8_000, 'ok');
    run.read('a', { process: 30, node: 'n2', from: 12_919, to: 12_925 });
    run.write('w', { process: 31, node: 'n2', from: 12_919, to: 12_925 });
    load(run, ['n3'], 8_000, 13_000, 'fail');
    expect(available(load(run, ['n2'], 13_000, 19_000, 'ok').build())).not.toMatchObject({ verdict: 'fail' });
  });

  test('does not count responses from the minority', () => {
    const run = load(isolated(), ['n1'], 1_100, 19_000, 'ok');
    expect(available(load(run, ['n2', 'n3'], 1_100, 19_000, 'fail').build())).toMatchObject({
      verdict: 'fail',
    });
  });

  test('fails if the majority serves reads but no writes', () => {
    const run = isolated();
    for (let ms = 1_100; ms < 19_000; ms += 100)
      for (const node of ['n2', 'n3']) {
        const process = nodes.indexOf(node);
        run.read('a', { process: 20 + process, node, from: ms, to: ms + 20 });
        run.write(`${node}${ms}`, { process: 10 + process, node, from: ms, to: ms + 20, outcome: 'fail' });
      }
    const result = available(run.build());
    expect(result).toMatchObject({ verdict: 'fail' });
    expect(summaryOf(result)).toMatch(mentioning('write'));
    expect(summaryOf(result)).not.toMatch(mentioning('read'));
  });

  test('is skipped if a node of the majority, which might be the leader, received no request', () => {
    expect(available(load(isolated(), ['n2'], 1_100, 19_000, 'fail').build())).toHaveProperty('notJudged');
  });

  test('is skipped if every interval is shorter than the grace period', () => {
    const run = new RunBuilder().allUp(1).phase(100, 'faults').phase(4_900, 'heal');
    expect(available(load(run, nodes, 150, 4_800, 'fail').build())).toHaveProperty('notJudged');
  });

  test('a longer election timeout or recovery limit extends the grace period', () => {
    const run = (plan: ConstructorParameters<typeof RunBuilder>[0]) =>
      load(
        new RunBuilder(plan).allUp(1).phase(100, 'faults').phase(endMs, 'heal'),
        nodes,
        150,
        19_900,
        'fail',
      );
    expect(available(run({}).build())).toMatchObject({ verdict: 'fail' });
    expect(available(run({ electionMs: [1_000, 2_000] }).build())).toHaveProperty('notJudged');
    expect(available(run({ recoverWithinMs: 20_000 }).build())).toHaveProperty('notJudged');
  });

  test('is inconclusive if the lab stalled during the outage', () => {
    const run = load(isolated(), nodes, 1_100, 19_000, 'fail')
      .lag(6_000, 200)
      .lag(11_000, 200)
      .lag(15_000, 200);
    expect(available(run.build())).toMatchObject({ verdict: 'undecided' });
  });

  describe('isStuck, for a run in progress', () => {
    /** Builds an unfinished run in which n1 is isolated, and all nodes receive requests until the end. */
    const now = (from: number, outcome: 'ok' | 'fail') => {
      const rules = cutBetween(['n1'], ['n2', 'n3']);
      const fault = { kind: 'partition', shape: 'isolate', target: 'n1', cut: 'black-hole' } as const;
      const run = new RunBuilder().allUp(1).phase(100, 'faults');
      run.stage(1_000, 's', 'begins', fault).stage(1_010, 's', 'in-force', fault, { nodes: ['n1'], rules });
      return load(load(run, nodes, 150, from, 'ok'), nodes, from, 12_000, outcome);
    };

    test('is true once a majority has served nothing for longer than the grace period', () => {
      expect(isStuck(now(6_500, 'fail').build())).toBe(true);
      expect(isStuck(now(7_500, 'fail').build())).toBe(false);
      expect(isStuck(now(6_500, 'ok').build())).toBe(false);
    });

    test('is false while reads succeed, or if the lab stalled', () => {
      const reading = now(6_500, 'fail').read('a', { process: 99, node: 'n2', from: 11_000, to: 11_010 });
      expect(isStuck(reading.build())).toBe(false);
      expect(isStuck(now(6_500, 'fail').lag(9_000, 200).build())).toBe(false);
    });

    test('is false after an outage has ended', () => {
      const again = now(6_500, 'fail').write('z', { process: 99, node: 'n2', from: 11_900, to: 11_950 });
      again.read('z', { process: 98, node: 'n2', from: 11_960, to: 11_990 });
      expect(available(again.build())).toMatchObject({ verdict: 'fail' });
      expect(isStuck(again.build())).toBe(false);
    });
  });

  describe('while the configuration is uncertain', () => {
    const both = (outcome: 'ok' | 'info') => {
      const run = new RunBuilder({ nodes: ['n1', 'n2', 'n3', 'n4'], voters: nodes });
      for (const node of nodes) run.life(1, node, 'up', 1);
      run.phase(100, 'faults').change(200, 300, { from: nodes, to: ['n1', 'n4'], outcome });
      return load(run.phase(endMs, 'heal'), nodes, 400, 19_000, 'fail');
    };

    test('is skipped without a running majority of every possible configuration', () => {
      // The new configuration has no majority without n4, which was never started.
      expect(available(both('info').build())).toHaveProperty('notJudged');
      expect(available(both('ok').build())).toHaveProperty('notJudged');
    });

    test('fails if a majority of every possible configuration receives requests and serves none', () => {
      expect(available(both('info').life(350, 'n4', 'up', 1).build())).toHaveProperty('notJudged');
      const withRequests = load(both('info').life(350, 'n4', 'up', 1), ['n4'], 400, 19_000, 'fail');
      expect(available(withRequests.build())).toMatchObject({ verdict: 'fail' });
    });

    test('needs no requests to non-members, and does not treat a membership change as a fault', () => {
      const run = new RunBuilder().allUp(1).phase(100, 'faults');
      run.change(200, 300, { from: nodes, to: ['n1', 'n2'] });
      run.step(150, 19_000, 'm', { kind: 'membership', change: 'remove', target: 'n3' }, { nodes: ['n3'] });
      const result = available(load(run.phase(endMs, 'heal'), ['n1', 'n2'], 400, 19_000, 'fail').build());
      expect(result).toMatchObject({ verdict: 'fail' });
    });
  });
});

test('a run needs a quiet period only if no majority was healthy for longer than the grace period', () => {
  expect(quietMsNeeded(isolated().build())).toBe(0);
  const brief = new RunBuilder().allUp(1).phase(100, 'faults').phase(4_000, 'heal');
  expect(quietMsNeeded(brief.build())).toBeGreaterThan(5_000);
});
