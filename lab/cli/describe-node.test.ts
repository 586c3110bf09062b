import { test } from '@jest/globals';
import { labCommand } from '../support/lab-command.ts';
import { expectGolden } from '../support/testing/golden.ts';
import { describeNode } from './describe-node.ts';

test('describes each kind of node under test', () => {
  const lines = [
    describeNode({ cmd: 'python3 node.py' }, 'process'),
    describeNode({ image: 'my-node:1' }, 'docker'),
    describeNode({ cmd: 'python3 node.py', image: 'python:3.12-slim' }, 'docker'),
    describeNode({}, 'docker'),
    describeNode({ mutant: 'stale-reads' }, 'process'),
  ];
  // Normalize the command name for the golden file, because `labCommand` depends on how Jest was started.
  const text = lines.join('\n').replaceAll(labCommand, 'raft-lab');
  expectGolden(`${text}\n`, new URL('testdata/node-descriptions.golden.txt', import.meta.url));
});
