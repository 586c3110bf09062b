import { expect, test } from '@jest/globals';
import { resetsTimer } from './timer-resets.ts';

test.each([
  ['rf.resetElectionTimer()', true],
  ['self.reset_timeout()', true],
  ['rf.electionTimer.Reset(timeout)', true],
  ['rf.lastHeard = time.Now()', true],
  ['r.electionElapsed = 0', true],
  ['r.electionElapsed++', false],
  ['rf.resetVotes()', false],
  ['if time.Now().After(rf.deadline) {', false],
])('%s resets a timer: %s', (code, expected) => {
  expect(resetsTimer(code)).toBe(expected);
});
