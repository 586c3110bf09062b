import { expect, test } from '@jest/globals';
import type { NodeStep, SourceStack, StateChange } from '../../formats/recording/program-run.ts';
import { locationOf } from './action.ts';
import { sourcesOf } from './source-lines.ts';
import { withLeads } from './stack-leads.ts';
import { becameLeader, changeBehind } from './state-changes.ts';

const text = `func (r *Raft) Tick() {
	if r.isDue() {
		r.campaign()
	}
}
func (r *Raft) isDue() bool {
}
func (r *Raft) campaign() {
	r.role, r.leader = Candidate, ""
	r.currentTerm++
	r.votes = nil
	r.votedFor = Me
	r.requestVotes()
}
func (r *Raft) requestVotes() {
	Send(peer, request)
}
func (r *Raft) compact() {
	r.journal.Rewrite(nil)
}
func (r *Raft) recover() {
	r.load(r.journal.Records)
}`;
const sources = sourcesOf([{ path: 'raft.go', text }]);

const stack = (...lines: number[]): SourceStack => ({
  goroutine: 0,
  state: 'running',
  frames: lines.map((line) => ({ file: 'raft.go', line })),
});

function step(atNs: number, more: Partial<NodeStep>): NodeStep {
  const nothing = { request: undefined, response: undefined, changes: [], sent: [], writes: [], blocks: [] };
  return { node: 'n1', atNs, ...nothing, ...more };
}

const start = (atNs: number) =>
  step(atNs, { changes: [{ variable: 'term', from: undefined, to: '0', stack: undefined }] });
const changes: StateChange[] = [
  { variable: 'role', from: 'follower', to: 'candidate', stack: stack(9, 3) },
  { variable: 'term', from: '0', to: '1', stack: stack(10, 3) },
];
const call = { type: 'RequestVote', term: 1, lastLogIndex: 0, lastLogTerm: 0 } as const;
const campaign = step(1, { changes, sent: [{ call, stack: stack(16, 13, 3) }] });

function leadsOf(steps: readonly NodeStep[], actions = changeBehind('term-remembered', steps, sources)) {
  return actions
    .flatMap((action) => withLeads(locationOf(action, 'n1', sources), action, steps, sources).leads ?? [])
    .map((lead) => lead.function);
}

test("a lost change leads to the journal's last writer and to its reader", () => {
  const steps = [start(0), campaign, step(2, { writes: [stack(19)] }), start(3)];
  expect(leadsOf(steps).slice(0, 2)).toEqual(['compact', 'recover']);
});

test('a line leads to its caller, the predicate that guarded it, and the sender of the last request', () => {
  const action = { atNs: 1, at: { file: 'raft.go', line: 10 }, did: '', stack: stack(10, 3) };
  expect(leadsOf([start(0), campaign], [action])).toEqual(['Tick', 'isDue', 'requestVotes']);
});

test('a change that no message followed was not lost', () => {
  expect(changeBehind('term-remembered', [start(0), step(1, { changes }), start(2)], sources)).toEqual([]);
});

test('a candidate that clears its field `leader` has not become leader', () => {
  expect(becameLeader([start(0), campaign], sources)).toEqual([]);
});
