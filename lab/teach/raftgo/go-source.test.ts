import { expect, test } from '@jest/globals';
import {
  identifiersIn,
  importsOf,
  hasEmptyBody,
  onlyPrintedNames,
  packageOf,
  takesOnlyIntegers,
  withImports,
  withoutUnusedCode,
} from './go-source.ts';
import { withoutPersister } from './own-persister.ts';

const file = `// import "not/this"
package raft

import "sync"
import (
	"bytes"
	rpc "../labrpc" // the network
)

const Debug = 0
const (
	First = "../labrpc"
	Last
)

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	// Your code here (2D).

}

func (rf *Raft) Kill() { rf.dead = 1 }
`;

test('finds imports, and ignores similar text', () => {
  expect(importsOf(file).map(({ path }) => path)).toEqual(['sync', 'bytes', '../labrpc']);
});

test.each([
  ['a bracket in a comment', 'import (\n\t"a" // for persist()\n\t"b"\n)'],
  ['a path in a comment', 'import (\n\t"a"\n\t// "old"\n\t/* "older"\n) */ "b"\n)'],
  ['a declaration in a comment', '/*\nfunc Make()\nimport "old"\n*/\nimport "a"\nimport "b" // not "old"'],
  ['names and raw strings', 'import (\n\t. `a`\n\t网 "b"\n)\nvar usage = `\nimport "old"\n`'],
  ['semicolons and indentation', '  import(_ "a";);import();import\n"b"'],
  ['CR LF', 'import (\r\n\t"a"\r\n)\r\n\r\nimport (\r\n\t"b"\r\n)\r\n'],
])('imports with %s', (_, imports) => {
  const text = `\uFEFFpackage mine; ${imports.startsWith(' ') ? '' : '\n'}${imports}`;
  expect(packageOf(text)).toBe('mine');
  expect(importsOf(text).map(({ path, at }) => [path, text[at]])).toEqual([
    ['a', 'a'],
    ['b', 'b'],
  ]);
});

test('a comment marker inside a string does not start a comment', () => {
  const text = 'package raft\nvar files = "logs/*"\nfunc (rf *Raft) Snapshot() { /* later */ }\n';
  expect(hasEmptyBody(text, 'Snapshot')).toBe(true);
});

test('an aliased import that only Persister used becomes a blank import', () => {
  const text =
    'package raft\nimport (s "sync"; b "bytes")\ntype Persister struct { s.Mutex }\nvar x b.Buffer\n';
  expect(withoutPersister(text)).toContain('import (_ "os"; b "bytes")');
});

test('rewrites an import path, and changes nothing else', () => {
  const renamed = withImports(file, (path) => (path === '../labrpc' ? 'course/labrpc' : undefined));
  expect(renamed).toBe(file.replace('rpc "../labrpc"', 'rpc "course/labrpc"'));
});

test('a tester file keeps what the Raft uses, on its original lines', () => {
  const tester = `package raft
import ("testing"; "time"; "6.5840/labrpc"; "6.5840/tester1")
var ( // added by the student
	floor, jitter = 300, 150
)
func randomTimeout() time.Duration { return time.Duration(floor) }
type clock struct{}
func (clock) now() {}
func (rf *Raft) dump() { _ = clock{} }
type config struct { net *labrpc.Network }
func (cfg *config) crash() { tester.Crash() }
func make_config(t *testing.T) *config { return nil }
func unused() {}
`;
  const raft = 'package raft\nfunc Make() { config := randomTimeout(); config.unused() }\n';
  const lines = tester.split('\n');
  expect(withoutUnusedCode([tester], ['Raft', ...identifiersIn(raft)])[0]?.split('\n')).toEqual([
    lines[0],
    'import (_ "os"; "time"; _ "os"; _ "os")',
    ...lines.slice(2, 9),
    ...lines.slice(9).map(() => ''),
  ]);
});

test('finds the fields that are only printed or assigned', () => {
  const code = `debugLog(topic, "%v %v", args.Trace, rf.at(args.Nested))
args.Sent = now(); appendLog(args.Entries); if args.Flag == true {}
log("x", func() { use(args.Inner) })`;
  expect(onlyPrintedNames([code])).toEqual(['Trace', 'Sent']);
});

test('a method that contains only comments counts as not implemented', () => {
  expect(hasEmptyBody(file, 'Snapshot')).toBe(true);
  expect(hasEmptyBody(file, 'Kill')).toBe(false);
  expect(hasEmptyBody(file, 'Missing')).toBe(false);
});

test('removes Persister, and keeps the other code on its original lines', () => {
  const comment = '// keeps them from getting out of sync.';
  const text = `package raft

import "sync"
import "bytes"

type Persister struct {
	mu sync.Mutex
}

func MakePersister() *Persister { return &Persister{} }

func (rf *Raft) persist() {
	state := new(bytes.Buffer)
}

${comment}
func (ps *Persister) SaveRaftState(state []byte) {
	ps.mu.Lock()
}
`;
  const rest = withoutPersister(text)?.split('\n') ?? [];
  expect(rest).toHaveLength(text.split('\n').length);
  expect(rest.filter((line) => line !== '')).toEqual([
    'package raft',
    'import _ "os"',
    'import "bytes"',
    'func (rf *Raft) persist() {',
    '	state := new(bytes.Buffer)',
    '}',
    comment,
  ]);
  expect(withoutPersister(file)).toBeUndefined();
});

test.each([
  ['rf.add(Entry{rf.term, cmd.(int)})', true],
  ['number := cmd.(int)', true],
  ['number, isNumber := cmd.(int)', false],
  ['rf.add(cmd) // cmd.(int)\n', false],
])('Start with %s takes only integers: %s', (body, expected) => {
  expect(takesOnlyIntegers(`package raft\nfunc (rf *Raft) Start(cmd any) { ${body} }\n`)).toBe(expected);
});
