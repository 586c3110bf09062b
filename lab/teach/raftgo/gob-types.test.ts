import { expect, test } from '@jest/globals';
import { registrationsIn } from './gob-types.ts';

const other = `package kv
import "6.5840/labgob"
type Op struct{ Key string }
var all = []any{Op{}}
func makeOp() Op { counter++; return Op{} }
func register(values ...any) {
  for _, value := range values { labgob.Register(value) }
}`;

function found(body: string): string[] | undefined {
  const imports = 'import (codec "encoding/gob"; "6.5840/labgob"; "6.5840/raft1"; "net/rpc")';
  return registrationsIn([`package kv\n${imports}\nfunc Start(given any) {\n${body}\n}`, other])[0];
}

test.each([
  'labgob.Register(Op{})',
  'labgob.Register(&raft.Entry{})',
  'labgob.Register(new(Op))',
  'labgob.Register((*Op)(nil))',
  'labgob.Register(Op{Key: "a"})',
  'labgob.Register(map[string][]int64{})',
  'labgob.Register(make([]interface{}, 0))',
  'labgob.RegisterName("op",\n  Op{},\n)',
  'codec.Register(Op{})',
  'register(Op{}, &Op{})',
])('repeats %j', (call) => {
  expect(found(`if given != nil {\n${call}\n}`)).toEqual([call]);
});

test.each([
  ['var op Op\nlabgob.Register(op)', '{ var op Op; _ = op; labgob.Register(op) }'],
  [
    'for _, v := range all { work(); labgob.Register(v) }',
    'for _, v := range all { _ = v; labgob.Register(v) }',
  ],
  [
    'list := []any{Op{}}\nfor i := range list {\nlabgob.Register(list[i])\n}',
    '{ list := []any{Op{}}; _ = list; for i := range list { _ = i; labgob.Register(list[i]) } }',
  ],
])('repeats %j with its variables', (body, expected) => {
  expect(found(body)).toEqual([expected]);
});

test.each([
  'labgob.Register(given)',
  'copy := given\nlabgob.Register(copy)',
  'labgob.Register(makeOp())',
  'type Local struct{}\nlabgob.Register(Local{})',
  '// labgob.Register(Op{})',
  'rpc.Register(new(Op))',
])('leaves out %j', (body) => {
  expect(found(body)).toEqual([]);
});
