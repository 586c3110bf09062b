import { expect, test } from '@jest/globals';
import { firstMismatch, withoutLanguage } from './excerpt.ts';

const output = '✓ step 1.1   12 s\n✗ step 1.2    1 s\n\nFAIL  one-vote\n  310 ms  n1 → n2  term 12\n';

test.each([
  ['other times', '✓ step 1.1    3 s\n✗ step 1.2    0 s', undefined],
  ['marked omissions', '✓ step 1.1 3 s\n…\nFAIL one-vote\n1.2 s n1 → n… term 12\n…', undefined],
  ['a wrapped line', 'FAIL\n  one-vote', undefined],
  ['an unmarked omission', '✓ step 1.1 3 s\nFAIL one-vote', 'FAIL one-vote'],
  ['another order', 'FAIL one-vote\n…\n✓ step 1.1', '✓ step 1.1'],
  ['another outcome', '✓ step 1.2', '✓ step 1.2'],
  ['another node', 'n1 → n3', 'n1 → n3'],
  ['another term', 'n2 term 1', 'n2 term 1'],
])('an excerpt with %s', (_, excerpt, mismatch) => {
  expect(firstMismatch(excerpt, output)).toBe(mismatch);
});

test.each([
  ['the same method and peers', 'onWrite', 'n2, n3', true],
  ['another method', 'onRead', 'n2, n3', false],
  ['other peers', 'onWrite', 'n2, n4', false],
])('an output in another language with %s', (_, method, peers, isEqual) => {
  const indent = ' '.repeat(16);
  const python = `shows at raft.py:8, in on_write: sent\n${indent}> 8  self.send()\nn1 → n3, n2`;
  const typescript = `shows at raft.ts:12, in ${method}: sent\n${indent}> 12  this.send();\nn1 → ${peers}`;
  expect(withoutLanguage(typescript) === withoutLanguage(python)).toBe(isEqual);
});
