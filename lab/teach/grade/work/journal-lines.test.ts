import { expect, test } from '@jest/globals';
import { gradeOf } from '../score/grade.ts';
import { pass, progress, smallRubric, submission } from '../testdata/small-class.ts';
import type { JobCheck } from './job-outcome.ts';
import { contentOf, type JobLine } from './journal-lines.ts';

const point = { check: 'starts', section: 'readiness', says: 'It starts.', outcome: 'fail' } as const;
const report = (...lines: string[]): string =>
  ['FAIL starts', 'contract  It starts.', '          docs/reference/contract.md#readiness', ...lines].join(
    '\n     ',
  );
const short = ['expected  200', 'seen      nothing', 'hint      Listen.'];
/**
 * A failure report as earlier releases printed it. They did not indent the later lines of a node's response.
 */
const long = [
  'expected  200',
  'seen      500 <p>\nbroken</p>',
  '  asked   n1 PUT /registers/x [content-type: application/json] {"value":"one"}',
  '          → 200 {}',
  '  asked   n2 GET /status',
  '          → 500 <p>\nbroken</p>',
  'hint      Listen.',
  'output    panic: no port',
  '          ',
  '            at main.go:7',
];

function lineWith(check: JobCheck): string {
  const about = { submission: 'ada', digest: 'digest', cluster: 'process', job: 'contract', content: 'all' };
  const outcome = { verdict: 'examined', checks: [check], features: [] };
  return JSON.stringify({ ...about, ms: 1, worker: 'here', widening: 1, outcome });
}

function read(line: string): JobLine {
  const [job] = contentOf([line]).jobs;
  if (job === undefined) throw new TypeError('expected a job line');
  return job;
}

test('the failure text in a released journal is parsed into structured data', () => {
  const failure = {
    link: 'docs/reference/contract.md#readiness',
    expected: '200',
    seen: '500 <p>\nbroken</p>',
    calls: [
      { request: 'n1 PUT /registers/x [content-type: application/json] {"value":"one"}', outcome: '200 {}' },
      { request: 'n2 GET /status', outcome: '500 <p>\nbroken</p>' },
    ],
    hint: 'Listen.',
    output: ['panic: no port', '', '  at main.go:7'],
  };
  expect(read(lineWith({ ...point, text: report(...long) })).outcome).toMatchObject({
    checks: [{ failure }],
  });
});

test.each([[short], [long]])('a grade shows every line of a failure from a released journal', (lines) => {
  const { outcome } = read(lineWith({ ...point, text: report(...lines) }));
  const grade = gradeOf(smallRubric, submission(), progress({ prepare: pass, contract: outcome }));
  const details = lines.flatMap((line) => line.replace('  asked  ', '  request').split('\n'));
  const head = ['FAIL starts', 'contract  It starts.', '          docs/reference/contract.md#readiness'];
  expect(grade.blocker?.details).toEqual([...head, ...details]);
  expect(grade.parts[0]?.items[0]?.status).toMatchObject({
    shown: [{ findings: [{ details: ['contract  docs/reference/contract.md#readiness', ...details] }] }],
  });
});

test('a released line is unchanged by merging, so that it is not counted as a second attempt', () => {
  const merged = JSON.stringify(read(lineWith({ ...point, text: report(...long) })));
  expect(JSON.stringify(read(merged))).toBe(merged);
});

test('the text is not parsed if the line has structured data, or if it is not a doctor report', () => {
  const failure = { link: 'here', expected: 'this', seen: 'that', calls: [], hint: 'Fix it.' };
  for (const check of [
    { ...point, text: report(...short), failure },
    { ...point, text: 'Give one vote.\nexpected  one\nseen      two' },
  ])
    expect(read(lineWith(check)).outcome).toEqual({ verdict: 'examined', checks: [check], features: [] });
});
