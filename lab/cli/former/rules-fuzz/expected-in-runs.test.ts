import { expect, test } from '@jest/globals';
import { isListed, type FailureId } from '../../../check/expected/expected-failures.ts';
import { asStepsFailure, expectedInRuns } from './expected-in-runs.ts';

const lowerTerm = { property: 'messages', rule: 'terms-grow' } as const;

test.each<[FailureId, FailureId, boolean]>([
  [{ case: 'steps', rule: 'terms-grow' }, lowerTerm, true],
  [{ rule: 'terms-grow' }, lowerTerm, true],
  [lowerTerm, lowerTerm, true],
  [{ case: 'steps', rule: 'answers' }, { property: 'linearizable' }, true],
  [{ rule: 'runs-on' }, { property: 'alive' }, true],
  [{ case: 'one-vote', rule: 'terms-grow' }, lowerTerm, false],
  [{ case: 'steps', rule: 'answers' }, { property: 'alive' }, false],
])('the entry %j accepts %j, in the run and in the summary: %s', (entry, id, accepts) => {
  const list = { file: 'known.yaml', entries: [{ ...entry, reason: 'known' }] };
  const failure = { ...id, seen: '' };
  expect(isListed(expectedInRuns(list), failure)).toBe(accepts);
  expect(isListed(list, asStepsFailure(failure, list))).toBe(accepts);
});
