import { expect, test } from '@jest/globals';
import { excerptOf, functionAt, responseLine, sourcesOf } from './source-lines.ts';

const text = `package raft
func (rf *Raft) sendRequestVote(peer int) {
	reply.VoteGranted = true
}
func (rf *Raft) RequestVote(args *Args, reply *Reply) {
	// reply.VoteGranted = true
	reply.VoteGranted = false
	reply.Term, reply.VoteGranted = args.Term, true
}
func (rf *Raft) AppendEntries(args *Args, reply *Reply) {
	reply.Success = true
	reply.Success = true
}
`;
const sources = sourcesOf([{ path: '/src/raft/raft.go', text: text.replaceAll('\n', '\r\n') }]);

test.each([
  ['RequestVote', true, 8],
  ['RequestVote', false, 5],
  ['AppendEntries', true, 10],
  ['InstallSnapshot', true, undefined],
])('the response of %s (accepted: %s) is shown at line %s', (method, isAccepted, line) => {
  expect(responseLine(sources, method, isAccepted)?.line).toBe(line);
});

test('an excerpt ends with the file', () => {
  expect(excerptOf(sources, { file: 'raft.go', line: 12 }).map(({ line }) => line)).toEqual([
    8, 9, 10, 11, 12, 13,
  ]);
});

test.each([
  ['  tick(): void {}', 'tick'],
  ['  lastIndex() { return this.log.length }', 'lastIndex'],
  ['  get peers() {', 'peers'],
  ['  private onVote = (peer, request): void => {', 'onVote'],
  ['    send(peer, request, () => {', 'before'],
  ['    if (isDone) { return }', 'before'],
])('the TypeScript line "%s" is in %s', (line, name) => {
  const file = sourcesOf([{ path: 'raft.ts', text: `  before() {\n${line}` }]);
  expect(functionAt(file, { file: 'raft.ts', line: 2 })?.name).toBe(name);
});
