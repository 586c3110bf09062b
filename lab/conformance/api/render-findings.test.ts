import { describe, expect, test } from '@jest/globals';
import { exitCodeOfFindings } from '../../stages/testdata/exit-codes.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { renderFailure } from '../../results/report/render-failure.ts';
import { examinedOf } from '../testdata/examined.ts';
import { apiFailure } from './api-failure.ts';
import type { Exchange } from './exchange.ts';
import type { CheckFinding } from './finding.ts';
import { findingsToJson, renderFinding, renderSummary } from './render-findings.ts';

const checkInfo = { says: 'A requirement of the contract.', link: 'docs/reference/contract.md#values' };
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
const passed: CheckFinding = { ...checkInfo, name: 'one', outcome: 'passed', examined };
const skipped: CheckFinding = {
  ...checkInfo,
  name: 'two',
  outcome: 'skipped',
  cause: 'feature',
  reason: 'not listed',
  remedy: 'List it.',
};
const labFailed: CheckFinding = {
  ...skipped,
  outcome: 'inconclusive',
  cause: 'lab',
  reason: 'error in the lab: no disk',
};
const failed: CheckFinding = {
  ...checkInfo,
  name: 'three',
  outcome: 'failed',
  concern: 'safety',
  evidence: [],
  expected: '200 {}',
  seen: 'no response within 5000 ms',
  exchanges: [exchange],
  hint: 'Respond.',
  output: `first line\n${'line\n'.repeat(30)}panic: index out of range\n`,
};

const asJson = (findings: readonly CheckFinding[]): unknown =>
  JSON.parse(findingsToJson(findings, exitCodeOfFindings(findings)));

describe('findings as text', () => {
  test('match the golden file', () => {
    const blocked: CheckFinding = { ...skipped, cause: 'earlier-failure' };
    const manySkipped = ['a', 'b', 'c', 'd', 'e', 'f', 'g'].map((name) => ({ ...skipped, name }));
    const summaries = [manySkipped, [blocked], [labFailed]].map((rest) =>
      renderSummary([passed, ...rest], exitCodeOfFindings([passed, ...rest]), 'raft-lab test'),
    );
    const failure = apiFailure(
      [passed, skipped, failed, { ...failed, name: 'four' }],
      'raft-lab verify --stage api',
    );
    const screen = failure && renderFailure(failure);
    const lines = [...[passed, skipped, failed].map(renderFinding), ...summaries, screen, ''];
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
  expect(asJson([passed, failed])).toEqual({
    exitCode: 1,
    findings: [
      { ...passed, name: undefined, check: 'one', outcome: 'pass' },
      {
        ...failed,
        name: undefined,
        concern: undefined,
        evidence: undefined,
        check: 'three',
        outcome: 'fail',
      },
    ],
  });
  expect(asJson([labFailed])).toMatchObject({
    exitCode: 4,
    findings: [{ outcome: 'not-tried', cause: 'lab' }],
  });
  expect(asJson([{ ...skipped, cause: 'machine' }])).toMatchObject({ findings: [{ cause: 'impossible' }] });
  expect(asJson([passed, skipped])).toMatchObject({ exitCode: 0, findings: [{}, { outcome: 'not-tried' }] });
});

test('the exit code is 3 if the node prevented checks from running, or all were skipped', () => {
  const blocked: CheckFinding = { ...skipped, cause: 'earlier-failure' };
  expect(asJson([passed, blocked])).toMatchObject({ exitCode: 3 });
  expect(asJson([skipped])).toMatchObject({ exitCode: 3 });
});
