import { describe, expect, test } from '@jest/globals';
import { available } from './available.ts';
import { cutBetween, RunBuilder } from '../../check/testdata/run-builder.ts';
import { mentioning, summaryOf } from '../../check/testdata/evidence.ts';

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
    expect(available(load(run, ['n2'], 5_000, 19_000, 'ok').build())).toMatchObject({ outcome: 'passed' });
  });

  test('fails if the majority never serves a request', () => {
    const result = available(load(isolated(), nodes, 150, 19_000, 'fail').build());
    expect(result).toMatchObject({ outcome: 'failed', concern: 'liveness' });
    expect(summaryOf(result)).toMatch(mentioning('n2 and n3'));
  });

  test.each([
    ['inconclusive', 19_000],
    ['failed', 5_000],
  ])('is %s if the leader commits old entries until %d ms of an outage', (outcome, untilMs) => {
    const run = load(isolated(), nodes, 150, 19_000, 'fail');
    for (let ms = 1_000; ms < 19_000; ms += 500)
      run.status(ms, 'n2', { role: 'leader', lastLogIndex: 20_000, commitIndex: Math.min(ms, untilMs) });
    expect(available(run.build())).toMatchObject({ outcome });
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
    expect(result).toMatchObject({ outcome: 'failed' });
    expect(summaryOf(result)).toMatch(mentioning('7.92 s', '19 s'));
  });

  test('does not blame a leader that got no request before the one that ended the gap', () => {
    const run = load(isolated(), ['n2', 'n3'], 1_100, 8_000, 'ok');
    run.read('a', { process: 30, node: 'n2', from: 12_919, to: 12_925 });
    run.write('w', { process: 31, node: 'n2', from: 12_919, to: 12_925 });
    load(run, ['n3'], 8_000, 13_000, 'fail');
    expect(available(load(run, ['n2'], 13_000, 19_000, 'ok').build())).not.toMatchObject({
      outcome: 'failed',
    });
  });

  test('does not count responses from the minority', () => {
    const run = load(isolated(), ['n1'], 1_100, 19_000, 'ok');
    expect(available(load(run, ['n2', 'n3'], 1_100, 19_000, 'fail').build())).toMatchObject({
      outcome: 'failed',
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
    expect(result).toMatchObject({ outcome: 'failed' });
    expect(summaryOf(result)).toMatch(mentioning('write'));
    expect(summaryOf(result)).not.toMatch(mentioning('read'));
  });

  test('is skipped if a node of the majority, which might be the leader, received no request', () => {
    expect(available(load(isolated(), ['n2'], 1_100, 19_000, 'fail').build())).toHaveProperty(
      'outcome',
      'skipped',
    );
  });

  test('is skipped if every interval is shorter than the grace period', () => {
    const run = new RunBuilder().allUp(1).phase(100, 'faults').phase(4_900, 'heal');
    expect(available(load(run, nodes, 150, 4_800, 'fail').build())).toHaveProperty('outcome', 'skipped');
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
    expect(available(run({}).build())).toMatchObject({ outcome: 'failed' });
    expect(available(run({ electionMs: [1_000, 2_000] }).build())).toHaveProperty('outcome', 'skipped');
    expect(available(run({ recoverWithinMs: 20_000 }).build())).toHaveProperty('outcome', 'skipped');
  });

  test('is inconclusive if the lab stalled during the outage', () => {
    const run = load(isolated(), nodes, 1_100, 19_000, 'fail')
      .lag(6_000, 200)
      .lag(11_000, 200)
      .lag(15_000, 200);
    expect(available(run.build())).toMatchObject({ outcome: 'inconclusive' });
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
      expect(available(both('info').build())).toHaveProperty('outcome', 'skipped');
      expect(available(both('ok').build())).toHaveProperty('outcome', 'skipped');
    });

    test('fails if a majority of every possible configuration receives requests and serves none', () => {
      expect(available(both('info').life(350, 'n4', 'up', 1).build())).toHaveProperty('outcome', 'skipped');
      const withRequests = load(both('info').life(350, 'n4', 'up', 1), ['n4'], 400, 19_000, 'fail');
      expect(available(withRequests.build())).toMatchObject({ outcome: 'failed' });
    });

    test('needs no requests to non-members, and does not treat a membership change as a fault', () => {
      const run = new RunBuilder().allUp(1).phase(100, 'faults');
      run.change(200, 300, { from: nodes, to: ['n1', 'n2'] });
      run.step(150, 19_000, 'm', { kind: 'membership', change: 'remove', target: 'n3' }, { nodes: ['n3'] });
      const result = available(load(run.phase(endMs, 'heal'), ['n1', 'n2'], 400, 19_000, 'fail').build());
      expect(result).toMatchObject({ outcome: 'failed' });
    });
  });
});
