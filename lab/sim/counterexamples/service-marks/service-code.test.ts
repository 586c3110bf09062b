import { expect, test } from '@jest/globals';
import { sourcesOf } from '../../../explain/marks/source-lines.ts';
import { ServiceCode } from './service-code.ts';

const text = `package kv

func (s *Server) enter(name string) {
	s.mu.Lock()
	s.holder = name
}

func say(format string, values ...interface{}) {
	if verbose {
		emit(format, values)
	}
}

func (s *Server) waiter(index int) chan Op {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.waiters[index]
}

func (s *Server) Get(args *Args, reply *Reply) { s.enter("get"); reply.Op = <-s.waiter(1) }
`;
const code = new ServiceCode(sourcesOf([{ path: 'server.go', text }]));

test('a stack loses its frames in the Raft, and in functions that only lock or print', () => {
  const frames = [4, 10, 17, 20].map((line) => ({ file: 'server.go', line }));
  const own = code.own([{ file: 'raft.go', line: 17 }, ...frames]);
  expect(own.map(({ owner }) => owner.name)).toEqual(['waiter', 'Get']);
});

test('a handler is found by the type of its request, with the functions that it calls', () => {
  expect([...code.within(code.handlerOf('Server.Get'))].map(({ name }) => name)).toEqual(['Get', 'waiter']);
  expect(code.handlerOf('Clerk.Get')).toBeUndefined();
});
