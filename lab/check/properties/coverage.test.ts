import { describe, expect, test } from '@jest/globals';
import { coverage, coverageCounts, seenCounts } from './coverage.ts';
import { describeRequirement } from './coverage-requirements.ts';
import { RunBuilder } from '../testdata/run-builder.ts';
import { mentioning } from '../testdata/evidence.ts';

const needs = (...names: string[]) => ({ coverage: names.map((name) => ({ name, atLeast: 1 })) });

describe('coverage', () => {
  test('describes the requirements whose names are not self-explanatory', () => {
    expect(describeRequirement('change:joint')).toMatch(/^change:joint \(.+\)$/);
    expect(describeRequirement('fault:partition:black-hole')).toMatch(/^fault:partition:black-hole \(.+\)$/);
    expect(describeRequirement('fault:kill')).toBe('fault:kill');
  });

  test('counts a fault only if an operation was open while it was active', () => {
    const seenOf = (kind: 'kill' | 'pause') => (from: number, to: number) =>
      seenCounts(
        new RunBuilder()
          .step(100, 200, 's', { kind, target: 'n1' }, { nodes: ['n1'] })
          .write('a', { process: 0, from, to })
          .build(),
      ).get(`fault:${kind}`);
    const seen = seenOf('pause');
    expect(seen(50, 99)).toBeUndefined();
    expect(seen(50, 105)).toBeUndefined();
    expect(seen(50, 111)).toBe(1);
    expect(seen(150, 160)).toBe(1);
    expect(seen(150, 300)).toBe(1);
    expect(seen(201, 300)).toBeUndefined();
    // A kill can abort an operation before the history records the kill as active. So a kill counts from the
    // start of its plan step.
    expect(seenOf('kill')(50, 105)).toBe(1);
    expect(seenOf('kill')(50, 99)).toBeUndefined();
  });

  test('counts an operation that was never completed as open', () => {
    const run = new RunBuilder()
      .write('a', { process: 0, from: 50, to: 50, outcome: 'open' })
      .step(100, 200, 's', { kind: 'pause', target: 'n1' }, { nodes: ['n1'] });
    expect(seenCounts(run.build()).get('fault:pause')).toBe(1);
  });

  test('names partitions by cut and by shape', () => {
    const run = new RunBuilder()
      .write('a', { process: 0, from: 50, to: 300 })
      .step(100, 200, 's', { kind: 'partition', shape: 'halves', target: 'all', cut: 'hold' })
      .step(210, 250, 't', { kind: 'partition', shape: 'isolate', target: 'n1', cut: 'hold' });
    expect(Object.fromEntries(seenCounts(run.build()))).toEqual({
      'operations-ok': 1,
      scenarios: 0,
      'scripted-writes': 0,
      elections: 0,
      'deposed-leaders': 0,
      'fault:partition': 2,
      'fault:partition:hold': 2,
      'fault:partition:halves': 1,
      'fault:partition:isolate': 1,
      'snapshot-installs': 0,
      'snapshot-installs:joiner': 0,
    });
  });

  test('counts a fault on a client link only for operations at that node', () => {
    const lost = (node: string) =>
      seenCounts(
        new RunBuilder()
          .write('a', { process: 0, node, from: 50, to: 300 })
          .step(100, 200, 's', { kind: 'lost-answers', target: 'n1', cut: 'close' }, { nodes: ['n1'] })
          .build(),
      ).get('fault:lost-answers');
    expect(lost('n1')).toBe(1);
    expect(lost('n2')).toBeUndefined();
  });

  test('does not count a step that was skipped, or that failed before its fault was active', () => {
    const fault = { kind: 'kill', target: 'leader' } as const;
    const run = new RunBuilder()
      .write('a', { process: 0, from: 50, to: 300 })
      .stage(100, 's', 'begins', fault)
      .stage(101, 's', 'skipped', fault)
      .stage(110, 't', 'begins', fault)
      .stage(111, 't', 'failed', fault);
    expect(seenCounts(run.build()).has('fault:kill')).toBe(false);
  });

  test('reports why a step was skipped', () => {
    const fault = { kind: 'kill', target: 'leader' } as const;
    const reason = 'no leader';
    const run = new RunBuilder(needs('fault:kill', 'fault:pause'))
      .stage(100, 's4', 'begins', fault)
      .stage(101, 's4', 'skipped', fault, { reason });
    expect(coverage(run.build())).toMatchObject({
      evidence: [
        {
          summary: expect.stringMatching(mentioning('fault:kill', 's4', reason)),
          events: [1],
        },
        { summary: expect.not.stringMatching(mentioning('s4')) },
      ],
    });
  });

  test('reports a membership change that timed out as the reason for a missed requirement', () => {
    const fault = { kind: 'membership', change: 'add', target: 'spare' } as const;
    const reason = 'timed out after 12 s: 504 maybe';
    const run = new RunBuilder(needs('change:add'))
      .stage(100, 's1', 'begins', fault)
      .stage(900, 's1', 'skipped', fault, { reason });
    expect(coverage(run.build())).toMatchObject({
      outcome: 'inconclusive',
      evidence: [{ summary: expect.stringMatching(mentioning('s1', reason)) }],
    });
  });

  test('counts leader changes under load, ignoring the first leader, deposed leaders and idle times', () => {
    const leads = (ms: number, node: string, term: number, run: RunBuilder) =>
      run.status(ms, node, { role: 'leader', term });
    const run = new RunBuilder().write('a', { process: 0, from: 5, to: 35 });
    leads(10, 'n1', 1, run);
    leads(20, 'n2', 2, run);
    leads(21, 'n1', 1, run);
    leads(30, 'n2', 2, run);
    leads(40, 'n2', 2, run);
    leads(50, 'n3', 7, run);
    expect(seenCounts(run.build()).get('elections')).toBe(1);
  });

  describe('a deposed leader', () => {
    const run = (deposedUntil: number, readAt: string, readFrom = 31) =>
      new RunBuilder(needs('deposed-leaders'))
        .phase(0, 'faults')
        .status(10, 'n1', { role: 'leader', term: 1 })
        .status(20, 'n2', { role: 'leader', term: 2 })
        .write('a', { process: 0, node: 'n2', from: 22, to: 30 })
        .read('a', { process: 1, node: readAt, from: readFrom, to: 90 })
        .status(deposedUntil, 'n1', { role: 'leader', term: 1 })
        .status(80, 'n1', { role: 'follower', term: 2 });

    test('counts if it receives a read after its successor has written', () => {
      expect(seenCounts(run(60, 'n1').build()).get('deposed-leaders')).toBe(1);
      expect(seenCounts(run(60, 'n2').build()).get('deposed-leaders')).toBe(0);
      expect(seenCounts(run(20, 'n1').build()).get('deposed-leaders')).toBe(0);
      expect(seenCounts(run(60, 'n1', 29).build()).get('deposed-leaders')).toBe(0);
    });

    test('is not required if every leader stepped down in time, unless the lab stalled', () => {
      expect(coverage(run(20, 'n1').build())).toHaveProperty('outcome', 'skipped');
      expect(coverage(run(20, 'n1').lag(85, 300).build())).toMatchObject({ outcome: 'inconclusive' });
    });
  });

  test('is inconclusive, and names the missed requirements, until all are met', () => {
    const run = new RunBuilder(needs('operations-ok', 'fault:kill', 'fault:unknown')).write('a', {
      process: 0,
      from: 1,
      to: 2,
    });
    expect(coverageCounts(run.build())).toEqual([
      { name: 'operations-ok', needed: 1, seen: 1 },
      { name: 'fault:kill', needed: 1, seen: 0 },
      { name: 'fault:unknown', needed: 1, seen: 0 },
    ]);
    expect(coverage(run.build())).toMatchObject({ outcome: 'inconclusive', evidence: [{}, {}] });
    expect(coverage(new RunBuilder(needs('operations-ok')).build())).toMatchObject({
      outcome: 'inconclusive',
    });
    const enough = new RunBuilder(needs('operations-ok')).write('a', { process: 0, from: 1, to: 2 });
    expect(coverage(enough.build())).toMatchObject({ outcome: 'passed' });
    expect(coverage(new RunBuilder().build())).toHaveProperty('outcome', 'skipped');
  });

  describe('of membership changes', () => {
    const five = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const kindsOf = (run: RunBuilder) =>
      [...seenCounts(run.build())].filter(([name]) => name.startsWith('change:')).map(([name]) => name);
    const open = () =>
      new RunBuilder({ nodes: [...five, 'n6'], voters: five }).write('a', { process: 0, from: 5, to: 500 });
    const rest = five.slice(1);

    test.each<[string, Parameters<RunBuilder['change']>[2], string[]]>([
      ['a removed voter', { from: five, to: rest, at: 'n3' }, ['change:remove']],
      ['a removed leader', { from: five, to: rest, at: 'n1' }, ['change:remove', 'change:remove-leader']],
      ['an added voter', { from: rest, to: five }, ['change:add']],
      ['a demoted voter', { from: five, to: rest, learners: ['n1'] }, ['change:demote']],
      ['a promoted learner', { from: rest, learnersBefore: ['n1'], to: five }, ['change:promote']],
      ['two voters changed at once', { from: five, to: [...rest, 'n6'] }, ['change:joint']],
      ['nothing changed', { from: five, to: five }, []],
      ['a rejected change', { from: five, to: rest, outcome: 'fail' }, []],
      ['an unknown outcome', { from: five, to: rest, outcome: 'info' }, []],
    ])('%s', (_name, change, kinds) => {
      expect(kindsOf(open().change(100, 200, change))).toEqual(kinds);
    });

    test('counts a change only if an operation was open during it', () => {
      expect(kindsOf(open().change(510, 520, { from: five, to: rest }))).toEqual([]);
    });

    test('compares the committed configuration with the one before the first attempt', () => {
      const twice = open()
        .change(100, 200, { from: five, to: rest, outcome: 'info', at: 'n3', goal: 1 })
        .change(210, 220, { from: rest, to: rest, at: 'n3', goal: 1 });
      expect(kindsOf(twice)).toEqual(['change:remove']);
    });

    test('counts remove-leader if the leader removed itself without responding, but not if its successor removed it', () => {
      const requested = () =>
        open().change(100, 200, { from: five, to: rest, outcome: 'info', at: 'n1', goal: 1 });
      const alreadyApplied = requested().change(210, 220, { from: rest, to: rest, at: 'n3', goal: 1 });
      expect(kindsOf(alreadyApplied)).toEqual(['change:remove', 'change:remove-leader']);
      const removedLater = requested().change(210, 220, { from: five, to: rest, at: 'n3', goal: 1 });
      expect(kindsOf(removedLater)).toEqual(['change:remove']);
    });
  });

  test('counts a snapshot install that appears in the trace but not in any status', () => {
    const line = { raft: 'install', index: 9, term: 1, last: 9 } as const;
    const traces = new Map([['n2', [{ at: 1, timeNs: 0, line }]]]);
    const run = new RunBuilder().status(40, 'n2', { snapshotsInstalled: 0 });
    expect(seenCounts(run.build()).get('snapshot-installs')).toBe(0);
    expect(seenCounts({ ...run.build(), traces }).get('snapshot-installs')).toBe(1);
  });

  test('sums snapshot installs over incarnations, and counts new nodes separately', () => {
    const run = new RunBuilder({ nodes: ['n1', 'n2'], voters: ['n1'] })
      .status(10, 'n1', { snapshotsInstalled: 1 })
      .status(20, 'n1', { snapshotsInstalled: 2 })
      .status(30, 'n1', { snapshotsInstalled: 1 }, { life: 2 })
      .status(40, 'n2', { snapshotsInstalled: 1 });
    const seen = seenCounts(run.build());
    expect(seen.get('snapshot-installs')).toBe(4);
    expect(seen.get('snapshot-installs:joiner')).toBe(1);
  });

  test('skips requirements that need a feature that no node lists', () => {
    const needed = ['change:joint', 'fault:membership', 'snapshot-installs', 'fault:transfer', 'fault:kill'];
    const checkedWith = (features: string[], more = {}) =>
      coverageCounts(new RunBuilder(needs(...needed)).status(5, 'n1', { features, ...more }).build())
        .filter(({ notJudged }) => notJudged === undefined)
        .map(({ name }) => name);
    expect(checkedWith([])).toEqual(['fault:kill']);
    expect(checkedWith(['membership', 'transfer'])).toEqual([
      'fault:membership',
      'fault:transfer',
      'fault:kill',
    ]);
    expect(checkedWith(['membership', 'joint', 'snapshot', 'transfer'], { snapshotsInstalled: 0 })).toEqual(
      needed,
    );
    // If the nodes do not report snapshotsInstalled, the requirement is skipped rather than missed.
    expect(checkedWith(['snapshot'])).toEqual(['fault:kill']);
    const without = new RunBuilder(needs('fault:membership')).status(5, 'n1', {}).build();
    expect(coverage(without)).toHaveProperty('outcome', 'skipped');
    // If no node ever responded, the nodes' features are unknown. The requirement then counts as unmet, not
    // as skipped.
    expect(coverage(new RunBuilder(needs('fault:membership')).build())).toMatchObject({
      outcome: 'inconclusive',
    });
  });
});
