import { test } from '@jest/globals';
import { expectGolden } from '../support/testing/golden.ts';
import { nodeInWords } from './node-in-words.ts';

test('describes each kind of node under test', () => {
  const lines = [
    nodeInWords({ cmd: 'python3 node.py' }, 'process'),
    nodeInWords({ image: 'my-node:1' }, 'docker'),
    nodeInWords({ cmd: 'python3 node.py', image: 'python:3.12-slim' }, 'docker'),
    nodeInWords({}, 'docker'),
    nodeInWords({ mutant: 'stale-reads' }, 'process'),
  ];
  expectGolden(`${lines.join('\n')}\n`, new URL('testdata/node-descriptions.golden.txt', import.meta.url));
});
