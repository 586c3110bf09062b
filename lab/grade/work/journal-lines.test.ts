import { expect, test } from '@jest/globals';
import { gradeOf } from '../score/grade.ts';
import { pass, progress, smallRubric, submission } from '../testdata/small-class.ts';
import type { CheckResult } from './job.ts';
import { contentOf, type JobLine } from './journal-lines.ts';

const point = { check: 'starts', section: 'readiness', says: 'It starts.', outcome: 'fail' } as const;
const report = (...lines: string[]): string =>
  ['FAIL starts', 'contract  It starts.', '          docs/contract.md#readiness', ...lines].join('\n     ');
const short = ['expected  200', 'seen      nothing', 'hint      Listen.'];
/** A node's answers may have several lines, which the doctor did not indent. */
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

function lineWith(check: CheckResult): string {
  const about = { submission: 'ada', digest: 'digest', cluster: 'process', job: 'contract', content: 'all' };
  const outcome = { verdict: 'examined', checks: [check], features: [] };
  return JSON.stringify({ ...about, ms: 1, worker: 'here', widening: 1, outcome });
}

function read(line: string): JobLine {
  const [job] = contentOf([line]).jobs;
  if (job === undefined) throw new TypeError('the line is a job');
  return job;
}

test('the text of a released journal becomes the data of its failure', () => {
  const failure = {
    link: 'docs/contract.md#readiness',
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

test.each([[short], [long]])('a grade words a released failure as the release did', (lines) => {
  const { outcome } = read(lineWith({ ...point, text: report(...lines) }));
  const grade = gradeOf(smallRubric, submission(), progress({ prepare: pass, contract: outcome }));
  const details = lines.flatMap((line) => line.split('\n'));
  const head = ['FAIL starts', 'contract  It starts.', '          docs/contract.md#readiness'];
  expect(grade.obstacle?.details).toEqual([...head, ...details]);
  expect(grade.parts[0]?.items[0]?.standing).toMatchObject({
    shown: [{ findings: [{ details: ['contract  docs/contract.md#readiness', ...details] }] }],
  });
});

test('a released line reads the same after it was merged, so that it is not taken for another attempt', () => {
  const merged = JSON.stringify(read(lineWith({ ...point, text: report(...long) })));
  expect(JSON.stringify(read(merged))).toBe(merged);
});

test('the text is not read if the line has the data, or if it is no report of the doctor', () => {
  const failure = { link: 'here', expected: 'this', seen: 'that', calls: [], hint: 'Mend it.' };
  for (const check of [
    { ...point, text: report(...short), failure },
    { ...point, text: 'Give one vote.\nexpected  one\nseen      two' },
  ])
    expect(read(lineWith(check)).outcome).toEqual({ verdict: 'examined', checks: [check], features: [] });
});
