import { expect, test } from '@jest/globals';
import { raftAdditions } from './raft-additions.ts';

const raft = `package raft

const nobody = -1

type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int
	Extra        int // for the service
}

type Raft struct {
	lock      sync.RWMutex
	Persister *Persister
	me        int
	state     State
	curTerm   int
	leaderID  int
	log       []Entry
}
`;

const additionsOf = (code: string, service: string, api: string[] = []) =>
  raftAdditions({ raft: [`${raft}\n${code}\n`], api, service: [service] }, 'func (rf *Raft) Kill() {}');
const methodsOf = (...args: Parameters<typeof additionsOf>): string =>
  additionsOf(...args)
    .methods.join('')
    .replaceAll(/\s+/g, ' ')
    .trim();

test.each([
  ['return r.me', 'return rf.me'],
  ['\nr.heartbeatInterval = 20\nreturn 1', 'return 1'],
  ['return r.Persister.RaftStateSize()', 'return rf.persister.RaftStateSize()'],
  ['r.lock.RLock(); defer r.lock.RUnlock(); return 1', 'rf.mu.Lock(); defer rf.mu.Unlock(); return 1'],
  ['return r.state != StateLeader', 'return rf.role != leader'],
  ['return r.log[len(r.log)-1].Term == r.curTerm', 'return rf.termAt(rf.lastIndex()) == rf.currentTerm'],
  ['\nDPrintf("%v", r.log)\nterm, _ := r.GetState(); return term', 'term, _ := rf.GetState(); return term'],
])('a method with "%s" keeps its meaning', (body, expected) => {
  expect(methodsOf(`func (r *Raft) Peek() any { ${body} }`, 'kv.rf.Peek()')).toBe(
    `func (rf *Raft) Peek() any { ${expected} }`,
  );
});

test.each([
  'return len(rf.log)',
  'return rf.state',
  'rf.curTerm++; return 1',
  'rf.Persister.SaveRaftState(nil); return 1',
  'return sizeOf(rf)',
  'return rf.Peek()',
])('a method with "%s" ends the run that calls it', (body) => {
  expect(methodsOf(`func (rf *Raft) Peek() any { ${body} }`, 'kv.rf.Peek()')).toMatch(
    /^func \(rf \*Raft\) Peek\(\) any \{ panic\(".*Raft\.Peek"\) \}$/,
  );
});

test("a method brings its helpers, apart from the lab's, and only what the service or the interface names is added", () => {
  const code = ['Peek() int { return rf.lastIndex() }', 'lastIndex() int { return rf.me }', 'Kill() {}']
    .map((method) => `func (rf *Raft) ${method}`)
    .join('\n');
  const expected =
    'func (rf *Raft) Peek() int { return rf.student_lastIndex() } func (rf *Raft) student_lastIndex() int { return rf.me }';
  expect(methodsOf(code, 'kv.rf.Peek(); kv.rf.Kill()')).toBe(expected);
  expect(methodsOf(code, '', ['type Raft interface {\n\tPeek() int\n}'])).toBe(expected);
  expect(methodsOf(code, '// kv.rf.Peek()')).toBe('');
});

const entryTerm = ['message.Extra = rf.termAt(rf.lastApplied)'];
const unknown = [expect.stringMatching(/^panic\(".*ApplyMsg\.Extra"\)$/)];

test.each([
  ['ch <- ApplyMsg{CommandValid: true, Extra: entry.Term}', entryTerm, []],
  ['ch <- ApplyMsg{true, f(a, b), i, rf.log[i-rf.first()].Term}', entryTerm, []],
  ['term := rf.termOf(i)\nm := ApplyMsg{}\nm.CommandValid = true\nm.Extra = term', entryTerm, []],
  ['ch <- ApplyMsg{CommandValid: true, Extra: rf.curTerm}', ['message.Extra = rf.currentTerm'], []],
  ['ch <- ApplyMsg{CommandValid: true}', [], []],
  ['ch <- ApplyMsg{CommandValid: true, Extra: len(rf.log)}', unknown, []],
  ['ch <- ApplyMsg{CommandValid: true, Extra: args.Term}', unknown, []],
  ['ch <- ApplyMsg{CommandValid: true, Extra: count}', unknown, []],
  ['ch <- ApplyMsg{true, c, i, e.Term}; ch <- ApplyMsg{true, c, i, rf.curTerm}', unknown, []],
  ['m.CommandValid, m.Extra = true, e.Term', unknown, []],
  ['ch <- ApplyMsg{CommandValid: false, Extra: size}', [], unknown],
])('a field of ApplyMsg gets the meaning of "%s"', (body, onCommand, onSnapshot) => {
  const code = `func (rf *Raft) apply() {\n${body}\n}`;
  expect(additionsOf(code, 'use(message.Extra)')).toMatchObject({ onCommand, onSnapshot });
  expect(additionsOf(code, '')).toMatchObject({
    messageFields: ['Extra int'],
    onCommand: [],
    onSnapshot: [],
  });
});

test.each([
  ['', 'rf.leaderID = args.LeaderId', { atStart: 0, inNewTerm: undefined }],
  ['leaderID: nobody', 'rf.leaderID = rf.me', { atStart: -1, inNewTerm: undefined }],
  ['leaderID: -1', 'rf.leaderID = nobody', { atStart: -1, inNewTerm: -1 }],
  ['', 'rf.leaderID = args.CandidateId', undefined],
])('the hint at the leader follows "%s" and "%s"', (initial, assignment, expected) => {
  const code = `func Make() *Raft { return &Raft{${initial}} }
func (rf *Raft) handle() {\n${assignment}\n}
func (rf *Raft) Leader() int { return rf.leaderID }`;
  const { leaderHint, methods } = additionsOf(code, 'kv.rf.Leader()');
  expect([leaderHint, methods.join().includes('panic')]).toEqual([expected, expected === undefined]);
});

test('an exported field is offered only for reading', () => {
  expect([...additionsOf('', 'kv.rf.Persister.RaftStateSize()').exported]).toEqual([
    ['persister', 'Persister'],
  ]);
  expect([...additionsOf('', 'kv.rf.Persister = nil').exported]).toEqual([]);
});
