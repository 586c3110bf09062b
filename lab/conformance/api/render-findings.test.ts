import { Readable } from 'node:stream';
import { describe, expect, test } from '@jest/globals';
import { expectGolden } from '../../support/testing/golden.ts';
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

const checkInfo = { says: 'A requirement of the contract.', link: 'docs/contract.md#values' };
const exchange: Exchange = {
  node: 'n2',
  request: {
    method: 'PUT',
    path: '/registers/x',
    headers: { 'content-type': 'application/json', authorization: 'Bearer secret' },
    body: `{"value":"${'a'.repeat(500)}"}`,
    timeoutMs: 5_000,
  },
  outcome: { kind: 'none', code: 'timeout', message: 'timed out' },
};
const examined = examinedOf({ responses: 1 });
const passed: CheckFinding = { ...checkInfo, check: 'one', outcome: 'pass', examined };
const skipped: CheckFinding = {
  ...checkInfo,
  check: 'two',
  outcome: 'not-tried',
  cause: 'feature',
  reason: 'not listed',
  remedy: 'List it.',
};
const labFailed: CheckFinding = { ...skipped, cause: 'lab', reason: 'error in the lab: no disk' };
const failed: CheckFinding = {
  ...checkInfo,
  check: 'three',
  outcome: 'fail',
  expected: '200 {}',
  seen: 'no response within 5000 ms',
  exchanges: [exchange],
  hint: 'Respond.',
  output: `first line\n${'line\n'.repeat(30)}panic: index out of range\n`,
};

describe('findings as text', () => {
  test('match the golden file', () => {
    const blocked: CheckFinding = { ...skipped, cause: 'earlier-failure' };
    const summaries = [skipped, failed, blocked, labFailed].map((finding) =>
      renderSummary([passed, finding]),
    );
    const lines = [...[passed, skipped, failed].map(renderFinding), ...summaries, ''];
    expectGolden(lines.join('\n'), new URL('testdata/findings.txt', import.meta.url));
  });

  test('omit the token, and show only the end of the output', () => {
    const text = renderFinding(failed);
    expect(text).toContain('panic');
    expect(text).not.toContain('first line');
    expect(text).not.toContain('secret');
  });
});

test('findings as JSON include all fields and the exit code', () => {
  expect(JSON.parse(findingsToJson([passed, failed]))).toEqual({ exitCode: 1, findings: [passed, failed] });
  expect(JSON.parse(findingsToJson([labFailed]))).toMatchObject({ exitCode: 4 });
  expect(JSON.parse(findingsToJson([passed, skipped]))).toMatchObject({ exitCode: 0 });
});

test('the exit code is 3 if the node prevented checks from running, or all were skipped', () => {
  const blocked: CheckFinding = { ...skipped, cause: 'earlier-failure' };
  expect(JSON.parse(findingsToJson([passed, blocked]))).toMatchObject({ exitCode: 3 });
  expect(JSON.parse(findingsToJson([skipped]))).toMatchObject({ exitCode: 3 });
});

const passOf = (check: string): CheckFinding => ({ ...checkInfo, check, outcome: 'pass', examined });
const skippedFor = (check: string, reason: string): CheckFinding => ({
  ...checkInfo,
  check,
  outcome: 'not-tried',
  cause: 'feature',
  reason,
  remedy: 'Do so.',
});

test('consecutive checks that were skipped for the same reason share one line', async () => {
  const findings = [
    passOf('a'),
    passOf('b'),
    ...['c', 'd', 'e', 'f', 'g', 'h', 'i'].map((check) => skippedFor(check, 'not up')),
    skippedFor('j', 'not listed'),
    passOf('k'),
    skippedFor('l', 'not listed'),
    skippedFor('m', 'not listed'),
  ];
  const lines: string[] = [];
  const all: CheckFinding[] = [];
  for await (const group of groupFindings(Readable.from(findings))) {
    lines.push(renderTogether(group));
    all.push(...group);
  }
  expectGolden(`${lines.join('\n')}\n`, new URL('testdata/grouped-findings.txt', import.meta.url));
  expect(lines).toHaveLength(6);
  expect(all).toEqual(findings);
});
