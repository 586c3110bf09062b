import { describe, expect, test } from '@jest/globals';
import { mentioning } from './testdata/evidence.ts';
import { RunBuilder } from './testdata/run-builder.ts';
import { late } from './time-limit.ts';

const second = 1e9;
const evidence = (summary: string) => ({ summary, events: [] });

describe('overload excuses a late node only if it may have cost the node some of its time limit', () => {
  /**
   * Returns the finding for a node that has a time limit of 5 s, and is still late `seconds` into the run.
   */
  const after = (seconds: number, run: RunBuilder) =>
    late(run.build(), { fromNs: 0, toNs: seconds * second }, 5 * second, evidence('n1 was late.'));
  const busy = (ms: number) => {
    const run = new RunBuilder();
    for (let at = 1; at <= 30; at += 1) run.observe(at * 1_000, { f: 'processor-wait', value: { ms } });
    return run;
  };

  test('after a stall of the lab, the whole time limit must fit before or after the stall', () => {
    const stalled = () => new RunBuilder().lag(2_000, 102);
    expect(after(6.9, stalled()).verdict).toBe('undecided');
    expect(after(7, stalled()).verdict).toBe('fail');
    expect(after(7, stalled().lag(4_000, 102)).verdict).toBe('undecided');
    expect(after(142, stalled().lag(4_000, 102).lag(60_000, 102)).verdict).toBe('fail');
    expect(after(5, new RunBuilder().lag(6_000, 102)).verdict).toBe('fail');
  });

  test('no limit expires while the load is extreme, but it does afterwards', () => {
    const loaded = (loadPerCore: number) => {
      const run = new RunBuilder();
      for (let at = 1; at <= 30; at += 1)
        run.observe(at * 1_000, { f: 'processor-wait', value: { ms: 990, loadPerCore } });
      return run;
    };
    expect(after(27, loaded(12)).verdict).toBe('fail');
    expect(after(27, loaded(30)).verdict).toBe('undecided');
    expect(after(35, loaded(30)).verdict).toBe('fail');
  });

  test('time spent waiting for a CPU is subtracted, up to a limit', () => {
    expect(after(8, busy(400)).verdict).toBe('undecided');
    expect(after(9, busy(400)).verdict).toBe('fail');
    expect(after(14.9, busy(1_000)).verdict).toBe('undecided');
    expect(after(15, busy(1_000)).verdict).toBe('fail');
    expect(after(17, busy(1_000).lag(3_000, 102)).verdict).toBe('undecided');
  });

  test('the evidence is marked as overloaded, and names the time limit', () => {
    const { evidence: shown } = after(8, busy(400));
    expect(shown.overloaded).toBe(true);
    expect(shown.summary).toMatch(mentioning('5 s'));
  });
});
