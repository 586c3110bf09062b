import { describe, expect, test } from '@jest/globals';
import { conclude } from '../support/check-outcome.ts';
import { allOf, doubt, late, property, requiredProperty, violation, type Finding } from './property.ts';
import { RunBuilder } from './testdata/run-builder.ts';
import { mentioning } from './testdata/evidence.ts';

const facts = new RunBuilder().build();
const second = 1e9;
const evidence = (summary: string) => ({ summary, events: [] });
const skip = { reason: 'nothing happened', remedy: 'Run longer.' };
const judged = (...findings: Finding[]) =>
  requiredProperty('p', 'safety', () => ({ findings, ...conclude({ operations: 2 }, skip) }))(facts);

describe('the worst findings of a property decide, and are its evidence', () => {
  const stuck = late(facts, { fromNs: 0, toNs: second }, second, evidence('stuck'));

  test('a violation before a node that was late, and that before a doubt', () => {
    const unsure = doubt('safety', 'unsure');
    const findings = [unsure, stuck, violation(evidence('wrong'))];
    expect(judged(...findings)).toEqual({
      name: 'p',
      verdict: 'fail',
      concern: 'safety',
      evidence: [evidence('wrong')],
    });
    expect(judged(unsure, stuck)).toMatchObject({ verdict: 'fail', concern: 'liveness', evidence: [{}] });
    expect(judged(unsure)).toMatchObject({ verdict: 'undecided' });
    expect(judged()).toEqual({
      name: 'p',
      verdict: 'pass',
      concern: 'safety',
      evidence: [],
      examined: { operations: 2 },
    });
  });

  test('the first eight violations are shown, and the others counted', () => {
    const { evidence: shown } = judged(...Array.from({ length: 10 }, () => violation(evidence('wrong'))));
    expect(shown).toHaveLength(9);
    expect(shown.at(-1)?.summary).toMatch(mentioning(2));
  });
});

describe('a property without findings', () => {
  const check = (counts: Record<string, number>) => ({ findings: [], ...conclude(counts, skip) });

  test('is skipped if it examined nothing, or undecided if the run depends on it', () => {
    const ask = () => check({ operations: 0 });
    expect(property('p', 'safety', ask)(facts)).toEqual({
      name: 'p',
      notJudged: skip.reason,
      remedy: skip.remedy,
      kind: 'not-checked',
    });
    expect(requiredProperty('p', 'safety', ask)(facts)).toMatchObject({ verdict: 'undecided' });
  });

  test('passes for the sub-checks that examined something, and lists the others', () => {
    const ask = () => allOf({ a: check({ terms: 3 }), b: check({ hashes: 0 }) }, skip);
    expect(property('p', 'safety', ask)(facts)).toMatchObject({
      verdict: 'pass',
      examined: { terms: 3 },
      skipped: [{ name: 'p/b', ...skip }],
    });
  });
});

describe('a busy machine excuses a node only if that leaves open whether it had its time', () => {
  /** A node that has 5 s, measured over the first `seconds` of a run. */
  const after = (seconds: number, run: RunBuilder) =>
    late(run.build(), { fromNs: 0, toNs: seconds * second }, 5 * second, evidence('n1 was late.'));
  const busy = (ms: number) => {
    const run = new RunBuilder();
    for (let at = 1; at <= 30; at += 1) run.observe(at * 1_000, { f: 'processor-wait', value: { ms } });
    return run;
  };

  test('the lab stood still for a tenth of a second: the time lies before or after it', () => {
    const stoodStill = () => new RunBuilder().lag(2_000, 102);
    expect(after(6.9, stoodStill()).verdict).toBe('undecided');
    expect(after(7, stoodStill()).verdict).toBe('fail');
    expect(after(7, stoodStill().lag(4_000, 102)).verdict).toBe('undecided');
    expect(after(142, stoodStill().lag(4_000, 102).lag(60_000, 102)).verdict).toBe('fail');
    expect(after(5, new RunBuilder().lag(6_000, 102)).verdict).toBe('fail');
  });

  test('the time that processes waited for a processor is taken off, up to a limit', () => {
    expect(after(8, busy(400)).verdict).toBe('undecided');
    expect(after(9, busy(400)).verdict).toBe('fail');
    expect(after(14.9, busy(1_000)).verdict).toBe('undecided');
    expect(after(15, busy(1_000)).verdict).toBe('fail');
    expect(after(17, busy(1_000).lag(3_000, 102)).verdict).toBe('undecided');
  });

  test('the evidence says why', () => {
    const { evidence: said } = after(8, busy(400));
    expect(said.overloaded).toBe(true);
    expect(said.summary).toMatch(mentioning('5 s'));
  });
});
