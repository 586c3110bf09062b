import { expect, test } from '@jest/globals';
import { ask } from '../conformance/runner/run-suite.ts';
import type { TestCase } from '../conformance/harness/test-case.ts';
import { loneSimulatedNode } from './rules.ts';

test('an interrupt ends the running test case, which is neither repeated nor reported', async () => {
  const interrupt = new AbortController();
  let attempts = 0;
  const waiting: TestCase = {
    ...{ name: 'waiting', rule: 'leader-serves', source: 'Raft §5', says: 'Waits in vain.' },
    async ask(scene) {
      attempts += 1;
      interrupt.abort();
      await scene.time.until('something that never happens', () => false);
    },
  };
  const open = loneSimulatedNode({ seed: 1, mutant: undefined });
  const answers = [];
  for await (const answer of ask({ questions: [waiting], open, signal: interrupt.signal }))
    answers.push(answer);
  expect({ attempts, answers }).toEqual({ attempts: 1, answers: [] });
});
