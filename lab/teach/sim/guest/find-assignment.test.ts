import { expect, test } from '@jest/globals';
import { findAssignment } from './find-assignment.ts';
import { sourcesOf, stuckLine } from '../../../explain/marks/source-lines.ts';

const text = `impl Raft {
    fn on_vote_response(&mut self) {
        self.observe_term();
        self.become_leader();
    }
    fn observe_term(&mut self) {
        self.voted_for = None;
        self.role = Role::Follower;
    }
    fn become_leader(&mut self) {
        self.role = Role::Leader;
        self.log.push(first);
        while self.save() {
            self.observe_term();
        }
        self.log.push(second);
        for peer in self.peers() {
            self.observe_term();
        }
    }
}`;
const sources = sourcesOf([{ path: 'src/raft.rs', text }]);
const frames = (...lines: number[]) => lines.map((line) => ({ file: 'raft.rs', line }));

test.each([
  ['role', 'Leader', [], [], [11, 4]],
  ['role', 'Follower', [], [], [8, 3]],
  ['vote', '', [], [], [7, 3]],
  ['log', '1 1', [], [13, 4], [12, 4]],
  ['log', '2 1', [13, 4], [], [16, 4]],
  ['log', '1 1', [11, 4], [13, 4], [12, 4]],
  // Without an assignment, the nearest stack is shown, or else the handler.
  ['commit', '1', [11, 4], [13, 4], [13, 4]],
  ['vote', 'n2', [], [], [2]],
])('finds where %s became "%s" between the stacks %j and %j', (variable, value, since, until, found) => {
  const event = { event: 'response', message: { voteGranted: true } };
  const change = { variable, value, since: frames(...since), until: frames(...until) };
  expect(findAssignment(sources, event, change)).toEqual(frames(...found));
});

test('shows a stuck node in its while loop, and not in a function that the loop calls', () => {
  expect(stuckLine(sources, frames(7, 14, 4))?.line).toBe(14);
  expect(stuckLine(sources, frames(7, 18, 4))?.line).toBe(7);
});
