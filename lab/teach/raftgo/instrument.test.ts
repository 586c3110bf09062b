import { expect, test } from '@jest/globals';
import { instrument } from './instrument.ts';

function instrumented(body: string) {
  const text = `package raft\nimport "sync"\nfunc f() {\n${body}\n}\n`;
  const { files, sites, blocks } = instrument([{ path: '/a/raft.go', text }], {
    schedule: 'x/schedule',
    sync: 'x/sync',
  });
  const lines = (files[0]?.text ?? '').split('\n');
  expect(lines).toHaveLength(text.split('\n').length);
  const code = lines
    .slice(3, -2)
    .join('\n')
    .replaceAll(/raftLabSchedule\.(?:Counters\.Blocks\[\d+\]\+\+;)?/g, '');
  return { code, sites, blocks };
}

test.each([
  ['rf.mu.Lock()', 'BeforeLock(1);rf.mu.Lock()'],
  ['if a { rf.mu.RUnlock() }', 'if a { rf.mu.RUnlock();Point(1) }'],
  ['defer rf.mu.Unlock()', 'defer Point(1);defer rf.mu.Unlock()'],
  ['rf.applyCh <- m', 'BeforeSend(1, rf.applyCh);rf.applyCh <- m'],
  ['rf.term++ // next', 'Assigning();rf.term++;Assigned("raft.go:4") // next'],
  ['if a { rf.log, n = nil, 0 }', 'if a { Assigning();rf.log, n = nil, 0;Assigned("raft.go:4") }'],
  ['rf.term = <-c', 'Assigning();rf.term = <-c;Assigned("")'],
  ['next() <- m', 'Point(1);next() <- m'],
  ['select { case c <- m: }', 'Point(1);select { case c <- m: }'],
  ['if ok := p.Call("a", b, c); ok {}', 'Point(1);if ok := p.Call("a", b, c); ok {}'],
  ['go func() { g() }()', 'go func() {Point(1); g() }()'],
  ['outer:\nfor { break outer }', 'EnterLoop(1);outer:\nfor {Iterate(1); break outer }'],
  ['for s := []int{1}; len(s) > 0; {}', 'EnterLoop(1);for s := []int{1}; len(s) > 0; {Iterate(1);}'],
  ['again:\ng()\ngoto again', 'again:\ng()\nIterate(1);goto again'],
])('%j gets a site', (body, expected) => {
  expect(instrumented(body).code).toBe(expected);
});

test.each([
  'm := <-c',
  'return rf.term == 1',
  'var c <-chan int',
  'select { case <-c: }',
  'for _, n := range []struct{ a int }{{1}} {}',
  'all := []func(){g, h}',
  'text := "rf.mu.Lock()" // rf.mu.Lock()',
])('%j gets none', (body) => {
  expect(instrumented(body)).toMatchObject({ code: body, sites: [] });
});

test('a function that a go statement calls begins with a site', () => {
  expect(instrumented('go rf.f()').sites).toEqual([{ file: 'raft.go', line: 3, kind: 'go' }]);
});

test('a block ends at a statement that has a body', () => {
  const { blocks } = instrumented(
    'a()\nif b {\nreturn\n} else if c {\nd(1,\n2)\n}\nswitch {\ncase e:\nn++\ndefault:\n}',
  );
  const lines = blocks.map(({ line, endLine }) => `${line}-${endLine}`);
  expect(lines.toSorted()).toEqual(['11-11', '13-13', '4-5', '6-6', '8-9']);
});

test.each(['if {', 'for [', '}}) func', 'switch { case', 'a: b: }'])(
  'the invalid code %j is left to the compiler',
  (body) => {
    expect(instrumented(body).code).toContain(body);
  },
);
