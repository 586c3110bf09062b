import { expect, test } from '@jest/globals';
import { BridgeLimit } from './bridge-limit.ts';
import { ownPersister, persisterLimitIn } from './own-persister.ts';

const usual = `package raft
import "sync"
type Persister struct {
	lock sync.RWMutex // renamed, like the state
	raftState, snapshot []byte
	term int
}
func clone(from []byte) []byte { to := make([]byte, len(from)); copy(to, from); return to }
func (p *Persister) Copy() *Persister { return &Persister{term: p.term} }
func (p *Persister) ReadSnapshot() []byte { return clone(p.snapshot) }
func (p *Persister) SetTerm(term int) { p.term = term }
func (p *Persister) Clear() { p.Save(nil, nil) }
func (p *Persister) Save(state []byte, snapshot []byte) {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.raftState = clone(state)
	p.snapshot = clone(snapshot)
}
`;

const namesFor = (persister: string, statement = 'rf.persister.Save(nil, nil)'): readonly string[] =>
  ownPersister('raft', [persister], [persister, `package raft\nfunc f() { log.Copy(); ${statement} }`]).names;

test("the student's methods are used if the Raft calls them and they differ from the lab's", () => {
  expect(namesFor(usual)).toEqual([]);
  expect(namesFor(usual, 'rf.persister.Clear()')).toEqual(['Clear']);
  expect(namesFor(usual.replace('p.snapshot = clone(snapshot)', 'if snapshot != nil { $& }'))).toEqual([
    'Save',
  ]);
  expect(namesFor(usual.replace('to := ', 'if from == nil { return nil }; $&'))).toEqual([
    'ReadSnapshot',
    'Save',
  ]);
});

test("data that the lab would not save is the lab's limit", () => {
  expect(() => namesFor(usual, 'rf.persister.SetTerm(1)')).toThrow(BridgeLimit);
  expect(() => namesFor(usual, 'rf.persister.snapshot = nil')).toThrow(BridgeLimit);
  expect(() => namesFor(usual.replace('p.lock.Lock()', 'os.WriteFile("state", state, 0)'))).toThrow(
    BridgeLimit,
  );
});

test("only a compiler error about the Persister is the lab's limit", () => {
  const error = (type: string): string =>
    `raft.go:3:1: x.mu undefined (type *${type} has no field or method mu)`;
  expect(persisterLimitIn('raft', error('tester.Persister'))).toBeInstanceOf(BridgeLimit);
  expect(persisterLimitIn('raft', error('Raft'))).toBeUndefined();
});
