import { expect, test } from '@jest/globals';
import { markedLine } from '../../../sim/counterexamples/mark-harm.ts';
import { reviewedGrade } from '../review/reviewed-grade.ts';
import { progress, smallRubric, submission } from '../testdata/small-class.ts';
import { storedLocation } from '../work/stored-location.ts';
import { renderClassPage } from './class-page.ts';
import { factsOf } from './feedback.ts';
import { publish } from './published-grade.ts';
import { renderSubmissionPage } from './submission-page.ts';

const info = { title: 'Raft', cluster: 'process', workers: [] } as const;
const grade = publish(reviewedGrade({ ...info, rubric: smallRubric }, submission({}, 'ada'), progress({})));
const simulatedWith = ['go1.26'];

test.each([
  [{}, 'in processes'],
  [{ clock: { simulatedWith, fallbacks: [] } }, 'in virtual time'],
  [{ clock: { simulatedWith, fallbacks: [{ job: 'rules', why: '' }] } }, 'in virtual time and in processes'],
  [{ starterClock: { isSimulated: true } }, 'in virtual time and in processes'],
] as const)('the pages of a grade with %j say that it ran %s', (clock, expected) => {
  const graded = { ...grade, ...clock };
  for (const page of [renderSubmissionPage(graded, info), renderClassPage([graded], info)])
    expect(page).toMatch(new RegExp(`(?:>|· )${expected}(?:<| ·)`));
});

test('the line at which the viewer opens is given as a suggestion, unless the evidence has a line', () => {
  const line = markedLine({
    sources: [{ file: 'raft.go', text: 'func apply() {\n  applyCh <- message\n}' }],
    lines: 'unordered',
    events: [
      { node: 'n1', atNs: 0, input: { kind: 'timer' }, lines: [], writes: [], outputs: [], prints: [] },
    ],
    mark: { event: 0, at: { file: 'raft.go', line: 2 }, values: [] },
  });
  const item = grade.parts[0]?.items[0];
  const labels = [undefined, line].map((location) => {
    const finding = { property: 'figure-8', summary: '', details: [], ...storedLocation(location, line) };
    return (
      item &&
      factsOf(finding, item).flatMap(([label, text]) => (/raft\.go:2|applyCh/.test(text) ? label : []))
    );
  });
  expect(labels).toEqual([
    ['start at', 'code'],
    ['shows at', 'code'],
  ]);
});
