import { describe, expect, test } from '@jest/globals';
import { examinedOf } from '../testdata/examined.ts';
import type { Exchange } from './exchange.ts';
import type { CheckFinding } from './finding.ts';
import {
  findingsToJson,
  groupFindings,
  renderFinding,
  renderSummary,
  renderTogether,
} from './render-findings.ts';

const point = { says: 'A point of the contract.', link: 'docs/contract.md#values' };
const exchange: Exchange = {
  node: 'n2',
  request: {
    method: 'PUT',
    path: '/registers/x',
    headers: { 'content-type': 'application/json', authorization: 'Bearer secret' },
    body: `{"value":"${'a'.repeat(500)}"}`,
    timeoutMs: 5_000,
  },
  outcome: { kind: 'none', code: 'timeout', message: 'no whole answer' },
};
const examined = examinedOf({ responses: 1 });
const passed: CheckFinding = { ...point, check: 'one', outcome: 'pass', examined };
const untried: CheckFinding = {
  ...point,
  check: 'two',
  outcome: 'not-tried',
  cause: 'feature',
  reason: 'not listed',
  remedy: 'List it.',
};
const labFailed: CheckFinding = { ...untried, cause: 'lab', reason: 'the lab failed: no disk' };
const failed: CheckFinding = {
  ...point,
  check: 'three',
  outcome: 'fail',
  expected: '200 {}',
  seen: 'no answer within 5000 ms',
  exchanges: [exchange],
  hint: 'Answer.',
  output: `first line\n${'line\n'.repeat(30)}panic: index out of range\n`,
};

describe('findings as text', () => {
  test('show the expected answer, the request, the actual answer, and advice', () => {
    const findings = [passed, untried, failed];
    const text = [...findings.map(renderFinding), renderSummary(findings)].join('\n');
    expect(text.split('\n').slice(0, 10)).toEqual([
      'ok   one',
      'skip two  (not listed. List it.)',
      'FAIL three',
      '     contract  A point of the contract.',
      '               docs/contract.md#values',
      '     expected  200 {}',
      '     seen      no answer within 5000 ms',
      expect.stringMatching(
        /^ {7}asked {3}n2 PUT \/registers\/x \[content-type: application\/json\] \[authorization: Bearer …\] \{"value":"a+… \(512 characters\)$/,
      ),
      '               → no answer within 5000 ms',
      '     hint      Answer.',
    ]);
    expect(text).toContain('panic: index out of range');
    expect(text).not.toContain('first line');
    expect(text).not.toContain('secret');
    expect(text.trimEnd().split('\n').at(-1)).toBe(
      '1 ok, 1 failed, 1 skipped. Begin with the first failure, three: later ones often follow from it.',
    );
  });

  test('blame nobody for a failure of the lab', () => {
    expect(renderSummary([passed, labFailed])).toContain('The lab itself failed');
    expect(renderSummary([passed, untried])).toContain('keeps the contract');
  });
});

test('findings as JSON keep all fields and say the exit code', () => {
  expect(JSON.parse(findingsToJson([passed, failed]))).toEqual({ exitCode: 1, findings: [passed, failed] });
  expect(JSON.parse(findingsToJson([labFailed]))).toMatchObject({ exitCode: 4 });
  expect(JSON.parse(findingsToJson([passed, untried]))).toMatchObject({ exitCode: 0 });
});

test('checks that the node kept from running leave the result undecided', () => {
  const blocked: CheckFinding = { ...untried, cause: 'earlier-failure' };
  expect(JSON.parse(findingsToJson([passed, blocked]))).toMatchObject({ exitCode: 3 });
  expect(JSON.parse(findingsToJson([untried]))).toMatchObject({ exitCode: 3 });
});

const passOf = (check: string): CheckFinding => ({ ...point, check, outcome: 'pass', examined });
const untriedFor = (check: string, reason: string): CheckFinding => ({
  ...point,
  check,
  outcome: 'not-tried',
  cause: 'feature',
  reason,
  remedy: 'Do so.',
});

// eslint-disable-next-line @typescript-eslint/require-await -- findings come as they are found
async function* asTheyCome(findings: readonly CheckFinding[]): AsyncGenerator<CheckFinding> {
  yield* findings;
}

test('checks that were not tried for one reason make one line', async () => {
  const findings = [
    passOf('a'),
    passOf('b'),
    ...['c', 'd', 'e', 'f', 'g', 'h', 'i'].map((check) => untriedFor(check, 'not up')),
    untriedFor('j', 'not listed'),
    passOf('k'),
    untriedFor('l', 'not listed'),
    untriedFor('m', 'not listed'),
  ];
  const lines: string[] = [];
  const all: CheckFinding[] = [];
  for await (const group of groupFindings(asTheyCome(findings))) {
    lines.push(renderTogether(group));
    all.push(...group);
  }
  expect(lines).toEqual([
    'ok   a',
    'ok   b',
    'skip c, d, e, f, g and 2 more  (not up. Do so.)',
    'skip j  (not listed. Do so.)',
    'ok   k',
    'skip l, m  (not listed. Do so.)',
  ]);
  expect(all).toEqual(findings);
});
