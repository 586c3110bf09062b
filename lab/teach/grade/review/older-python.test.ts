import { expect, test } from '@jest/globals';
import { toolchains } from '../../../hosts/project/toolchains.ts';
import { examined, planItem, progress, smallRubric, submission } from '../testdata/small-class.ts';
import { failedOutcome, noEvidence } from '../work/job-outcome.ts';
import { reviewedGrade } from './reviewed-grade.ts';

const part = { name: 'votes', says: 'Votes.', needs: [], judgedBy: [], items: [planItem('elects', 4, [1])] };

test.each([
  ['3.10', "SyntaxError: f-string: unmatched '['", true],
  ['3.13', "NameError: name 'Raft' is not defined", true],
  ['3.11', "AttributeError: module 'itertools' has no attribute 'batched'", true],
  ['3.9', "TypeError: unsupported operand type(s) for |: 'type' and 'NoneType'", true],
  ['3.10', "AttributeError: 'Raft' object has no attribute 'log'", false],
  ['3.10', 'IndexError: list index out of range', false],
  [toolchains.python.required, 'SyntaxError: invalid syntax', false],
])('in a record of Python %s, "%s" is marked: %s', (python, error, isMarked) => {
  const outcomes = progress({
    prepare: { verdict: 'pass', ...noEvidence, python },
    contract: examined(),
    'votes/elects/1': failedOutcome('crash', 'n1 crashed', [`Traceback:\n${error}`]),
  });
  const { review } = reviewedGrade(
    { rubric: { ...smallRubric, parts: [part] }, cluster: 'process' },
    submission(),
    outcomes,
  );
  expect(review?.doubts ?? []).toEqual(
    isMarked
      ? [{ kind: 'older-python', reason: expect.stringContaining(python), items: ['votes/elects'] }]
      : [],
  );
});
