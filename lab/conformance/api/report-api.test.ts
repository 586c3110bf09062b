import { describe, expect, test } from '@jest/globals';
import { expectGolden } from '../../support/testing/golden.ts';
import { checksPage } from '../../stages/checks/checks-page.ts';
import { examinedOf } from '../testdata/examined.ts';
import type { Exchange } from './exchange.ts';
import type { ApiResult } from './api-result.ts';
import { renderResult } from './journal-text.ts';
import { apiFormat } from './report-api.ts';
import { concludedApi, exitCodeOfApi, jsonOf, terminalOf } from '../testdata/concluded.ts';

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
const passed: ApiResult = { ...checkInfo, name: 'one', outcome: 'passed', examined };
const skipped: ApiResult = {
  ...checkInfo,
  name: 'two',
  outcome: 'skipped',
  cause: 'feature',
  reason: 'not listed',
  remedy: 'List it.',
};
const labFailed: ApiResult = {
  ...skipped,
  outcome: 'inconclusive',
  cause: 'lab',
  reason: 'error in the lab: no disk',
};
const failed: ApiResult = {
  ...checkInfo,
  name: 'three',
  outcome: 'failed',
  concern: 'safety',
  evidence: [{ summary: '', events: [0], exchanges: [exchange] }],
  expected: '200 {}',
  seen: 'no response within 5000 ms',
  hint: 'Respond.',
  output: `first line\n${'line\n'.repeat(30)}panic: index out of range\n`,
};

const blocked: ApiResult = { ...skipped, cause: 'earlier-failure' };

describe('results as text', () => {
  test('match the golden file', () => {
    const stages = [[skipped], [blocked], [labFailed], [skipped, failed, { ...failed, name: 'four' }]];
    const screens = stages.map((rest) => terminalOf(concludedApi([passed, ...rest])));
    const lines = [...[passed, skipped, failed].map(renderResult), ...screens, ''];
    expectGolden(lines.join('\n'), new URL('testdata/findings.txt', import.meta.url));
  });

  test('omit the token, and show only the end of the output', () => {
    const text = renderResult(failed);
    expect(text).toContain('panic');
    expect(text).not.toContain('first line');
    expect(text).not.toContain('secret');
  });
});

test('JSON has the exit code and the evidence, but not the token', () => {
  const json = jsonOf(concludedApi([passed, skipped, failed]));
  expect(json).toMatchObject({
    exitCode: 1,
    answers: [
      { name: 'one', outcome: 'kept', examined },
      { name: 'two', outcome: 'not-asked', skipCause: 'node' },
      {
        name: 'three',
        outcome: 'broken',
        expected: '200 {}',
        calls: [{ request: expect.stringContaining('PUT') }],
      },
    ],
  });
  expect(JSON.stringify(json)).not.toContain('secret');
});

test('the page shows every failure, and says what was not tested', () => {
  const stage = concludedApi([passed, skipped, failed, { ...failed, name: 'four' }]);
  const page = checksPage({ ...stage, notRun: 7 }, 'a node', { format: apiFormat });
  expect([...page.matchAll(/<h2 class="finding fail">.*?<code>(.*?)</g)].map(([, name]) => name)).toEqual([
    'three',
    'four',
  ]);
  expect(page).toMatch(/Not tested.*7 more checks.*concurrent clients.*not listed.*List it/s);
});

test('the exit code is 3 if the node prevented checks from running or all were skipped, and 4 after an error of the lab', () => {
  expect([[passed, skipped], [passed, blocked], [skipped], [labFailed]].map(exitCodeOfApi)).toEqual([
    0, 3, 3, 4,
  ]);
});
