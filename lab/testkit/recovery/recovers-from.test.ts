import { describe, expect, test } from '@jest/globals';
import { requiredProperty } from '../../check/property.ts';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { expectWording, mentioning, summaryOf } from '../../check/testdata/evidence.ts';
import { recoversFrom } from './recovers-from.ts';

const healed = 10_000;
const recovers = requiredProperty('recovers', 'liveness', (facts) =>
  recoversFrom(facts, healed * 1e6, facts.phases.get('recover')?.index ?? 0, 5_000),
);
const withoutFaults = () => new RunBuilder().allUp(1).phase(10, 'faults');
const ended = (run: RunBuilder) => run.phase(9_000, 'heal').phase(healed, 'recover');
const base = () =>
  ended(withoutFaults().step(20, 4_000, 's1', { kind: 'kill', target: 'n1' }, { nodes: ['n1'] }));
const call = (process: number, from: number, to: number) => ({ process, from, to });

describe('recovers', () => {
  test('passes if a write succeeds in time and there is a leader', () => {
    const run = base()
      .write('a', call(0, healed + 100, healed + 312))
      .status(healed + 400, 'n1', { role: 'leader' })
      .build();
    expect(recovers(run)).toMatchObject({
      outcome: 'passed',
      evidence: [{ summary: expect.stringMatching(mentioning('0.312 s')) }],
    });
  });

  test('counts a write that started before the heal and succeeded after it', () => {
    const run = base()
      .write('a', call(0, healed - 500, healed + 50))
      .status(healed + 60, 'n1', { role: 'leader' });
    expect(recovers(run.build())).toMatchObject({ outcome: 'passed' });
  });

  test('does not count reads or a compare-and-set that did not swap', () => {
    const run = base()
      .read(null, call(0, healed + 1, healed + 2))
      .cas('a', 'b', false, { ...call(1, healed + 3, healed + 4), value: 'c' })
      .write('d', { ...call(2, healed + 5, healed + 2_005), outcome: 'info', error: 'timeout' })
      .status(healed + 4_000, 'n2', { role: 'candidate', term: 99 })
      .phase(healed + 5_001, 'final-reads')
      .build();
    const result = recovers(run);
    expect(result).toMatchObject({ outcome: 'failed', concern: 'liveness' });
    expect(result).toHaveProperty('evidence.0.details', [
      expect.stringMatching(mentioning('n1', '/status')),
      expect.stringMatching(mentioning('n2', '14 s', 'candidate', 99, 'unknown')),
      expect.stringMatching(mentioning('n3', '/status')),
      '1 × ok',
      '1 × timeout',
    ]);
  });

  test('does not mention a heal in a run without faults', () => {
    const run = ended(withoutFaults())
      .write('a', call(0, healed + 100, healed + 7_200))
      .phase(healed + 8_000, 'stop');
    expectWording('no-recovery-without-faults', summaryOf(recovers(run.build())));
  });

  test('fails if the first write succeeds too late, and reports the delay', () => {
    const run = base()
      .write('a', call(0, healed + 100, healed + 7_200))
      .phase(healed + 8_000, 'stop')
      .build();
    expect(recovers(run)).toMatchObject({ outcome: 'failed' });
    expect(summaryOf(recovers(run))).toMatch(mentioning('7.20 s'));
  });

  test('is inconclusive if CPU waits can explain the delay', () => {
    const after = (ms: number): string => {
      const run = base().write('a', call(0, healed + 100, healed + ms));
      for (const second of [1, 2, 3, 4, 5])
        run.observe(healed + second * 1_000, { f: 'processor-wait', value: { ms: 400 } });
      return JSON.stringify(recovers(run.phase(healed + 20_000, 'stop').build()));
    };
    expect(after(6_900)).toContain('"inconclusive"');
    expect(after(6_900)).toContain('"overloaded":true');
    expect(after(7_100)).toContain('"failed"');
  });

  test('is inconclusive if the lab stalled, sent no write, or stopped early', () => {
    const late = base().write('a', call(0, healed + 100, healed + 7_200));
    const lagged = late.lag(healed + 3_000, 150).phase(healed + 8_000, 'stop');
    const untried = base().phase(healed + 6_000, 'stop');
    const early = base()
      .write('a', { ...call(0, healed + 100, healed + 2_100), outcome: 'info' })
      .phase(healed + 3_000, 'stop');
    for (const run of [lagged, untried, early])
      expect(recovers(run.build())).toMatchObject({ outcome: 'inconclusive' });
  });

  test('passes if a write succeeds in time, even if the lab stalled', () => {
    const run = base()
      .lag(healed + 1_000, 500)
      .write('a', call(0, healed + 1_100, healed + 1_200))
      .status(healed + 1_300, 'n1', { role: 'leader' });
    expect(recovers(run.build())).toMatchObject({ outcome: 'passed' });
  });

  test('fails if writes succeed but no node reports being the leader, once all nodes were polled', () => {
    const run = base().write('a', call(0, healed + 100, healed + 200));
    expect(recovers(run.build())).toMatchObject({ outcome: 'inconclusive' });
    for (const node of ['n1', 'n2', 'n3']) run.status(healed + 300, node, { role: 'follower' });
    expect(recovers(run.build())).toMatchObject({ outcome: 'failed' });
  });
});
