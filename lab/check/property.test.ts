import { describe, expect, test } from '@jest/globals';
import { conclude } from '../support/check-outcome.ts';
import { inconclusive, violation, type PropertyFinding } from './finding.ts';
import { allOf, property, requiredProperty } from './property.ts';
import { RunBuilder } from './testdata/run-builder.ts';
import { mentioning } from './testdata/evidence.ts';
import { late } from './time-limit.ts';

const facts = new RunBuilder().build();
const second = 1e9;
const evidence = (summary: string) => ({ summary, events: [] });
const skip = { reason: 'nothing happened', remedy: 'Run longer.' };
const judged = (...findings: PropertyFinding[]) =>
  requiredProperty('p', 'safety', () => ({ findings, ...conclude({ operations: 2 }, skip) }))(facts);

describe('the most severe findings of a property determine its verdict and evidence', () => {
  const stuck = late(facts, { fromNs: 0, toNs: second }, second, evidence('stuck'));

  test('a safety violation outranks a liveness failure, which outranks an inconclusive finding', () => {
    const unknown = inconclusive('safety', 'unsure');
    const findings = [unknown, stuck, violation(evidence('wrong'))];
    expect(judged(...findings)).toEqual({
      name: 'p',
      outcome: 'failed',
      concern: 'safety',
      seen: 'wrong',
      evidence: [evidence('wrong')],
    });
    expect(judged(unknown, stuck)).toMatchObject({ outcome: 'failed', concern: 'liveness', evidence: [{}] });
    expect(judged(unknown)).toMatchObject({ outcome: 'inconclusive' });
    expect(judged()).toEqual({
      name: 'p',
      outcome: 'passed',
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

  test('is skipped if it examined nothing, or inconclusive if it is required', () => {
    const examine = () => check({ operations: 0 });
    expect(property('p', 'safety', examine)(facts)).toEqual({
      name: 'p',
      outcome: 'skipped',
      reason: skip.reason,
      remedy: skip.remedy,
      cause: 'no-evidence',
    });
    expect(requiredProperty('p', 'safety', examine)(facts)).toMatchObject({ outcome: 'inconclusive' });
  });

  test('passes for the sub-checks that examined something, and lists the others', () => {
    const examine = () => allOf({ a: check({ terms: 3 }), b: check({ hashes: 0 }) }, skip);
    expect(property('p', 'safety', examine)(facts)).toMatchObject({
      outcome: 'passed',
      examined: { terms: 3 },
      skipped: [{ name: 'p/b', ...skip }],
    });
  });
});
