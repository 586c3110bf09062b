import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { expectGolden } from '../support/testing/golden.ts';
import { argvOf, describeNode, nodeArguments, nodeSpec, optionsOf, type NodeOptions } from './node-spec.ts';

const valid: NodeOptions[] = [
  {},
  { mutant: 'stale-reads', cluster: 'docker' },
  { variant: 'no-pre-vote', env: { RAFT_RPC: 'on', API_TOKEN: 'secret' } },
  { cmd: 'python3 node.py' },
  { cmd: 'python3 node.py', image: 'python:3.15-slim', folder: '/srv/my raft' },
  { cmd: 'etcd', adapter: 'etcd' },
  { image: 'my-node:1' },
  { course: 'src/raft1', hint: 'fields.yaml' },
];

test.each(valid)('the options of a node select it again: %j', (options) => {
  const spec = nodeSpec(options);
  expect(nodeSpec(optionsOf(spec))).toEqual(spec);
});

test('every node has a description and arguments, which show no secret', () => {
  const lines = valid
    .map((options) => nodeSpec(options))
    .map((spec) => `${describeNode(spec)}\n  ${nodeArguments(spec).join(' ')}\n`);
  expectGolden(lines.join(''), new URL('testdata/node-specs.golden.txt', import.meta.url));
});

test.each([
  [['node', '-e', "console.log('a b')"]],
  [['./my node', '--name=a b', '']],
  [['sh', '-c', 'echo "$HOME"']],
] as const)('the printed command starts the same program: %j', (cmd) => {
  const [flag, word] = nodeArguments(nodeSpec({ cmd }));
  expect(flag).toBe('--cmd');
  expect(argvOf(execFileSync('sh', ['-c', `printf %s ${word}`], { encoding: 'utf8' }))).toEqual(cmd);
});

test.each<[NodeOptions, RegExp]>([
  [{ mutant: 'early-ack', cmd: './node' }, /--mutant and --cmd/],
  [{ mutant: 'early-ack', variant: 'no-pre-vote' }, /--mutant and --variant/],
  [{ reference: true, image: 'my-node' }, /--reference and --image/],
  [{ course: '.', adapter: 'etcd' }, /--course and --adapter/],
  [{ hint: 'fields.yaml' }, /--hint requires --course/],
  [{ adapter: 'etcd' }, /--adapter needs your own node/],
  [{ image: 'my-node', cluster: 'process' }, /--image needs containers/],
  [{ cmd: 'python3 node.py', cluster: 'docker' }, /python:3.15-slim/],
  [{ cmd: ' ' }, /needs a command line/],
])('rejects %j', (options, message) => {
  expect(() => nodeSpec(options)).toThrow(
    expect.objectContaining({ code: 'usage', message: expect.stringMatching(message) }),
  );
});
