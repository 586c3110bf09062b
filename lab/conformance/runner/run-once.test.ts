/** What an advisory test case excuses, and what a skipped one advises. The node is simulated. */
import { expect, test } from '@jest/globals';
import { ViolationError } from '../../check/invariants/violation.ts';
import { runCasesInVirtualTime } from '../../sim/conformance.ts';
import { Inaction } from '../harness/citations.ts';
import { advice, noEvidence, violation } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import { concludedCases, jsonOf } from '../testdata/concluded.ts';

const witness = { granted: { term: 1, voteGranted: true } } as const;
const ofMonitor = new ViolationError({ rule: 'steps-down', node: 'n1', message: 'n1 stayed' });
const exit = violation(witness, 'no exit', 'n1 exited', { filedUnder: 'runs-on' });

test.each<[string, string, Error, Partial<TestCase>]>([
  ['its own expectation', 'advice', violation(witness, 'a wait', 'n1 campaigned'), {}],
  [
    'a suspicion without a witness',
    'advice',
    advice(new Inaction([]), 'a vote', 'none came', { filedUnder: 'votes-answered' }),
    {},
  ],
  [
    'another rule',
    'failed',
    violation(witness, 'one vote', 'n1 gave two', { filedUnder: 'one-vote-a-term' }),
    {},
  ],
  [
    'a wrong response',
    'failed',
    violation(witness, 'the value', 'n1 gave another', { filedUnder: 'answers' }),
    {},
  ],
  ['an invariant, even of its own rule', 'failed', ofMonitor, {}],
  ['a crash', 'failed', exit, {}],
  ['a crash that it allows', 'advice', exit, { excusesExit: true }],
])('in an advisory test case, %s gives the outcome %s', async (_, outcome, error, fields) => {
  const about = { name: 'advisory', rule: 'steps-down', source: '', says: '', isAdvice: true } as const;
  const results = await runCasesInVirtualTime({
    seed: 1,
    cases: [{ ...about, ...fields, run: () => Promise.reject(error) }],
  });
  expect(results).toMatchObject([{ outcome }]);
  // In `rules.json`, only the mark tells advice from a failure.
  expect(jsonOf(concludedCases(results))).toMatchObject({
    exitCode: outcome === 'failed' ? 1 : 0,
    answers: [{ outcome: 'broken', isAdvice: outcome === 'advice' }],
  });
});

test('in virtual time, a test case without evidence does not blame the machine', async () => {
  const run = () => Promise.reject(noEvidence('n1 served no read'));
  const results = await runCasesInVirtualTime({
    seed: 1,
    cases: [{ name: 'reads', rule: 'steps-down', source: '', says: '', run }],
  });
  expect(results).toMatchObject([{ cause: 'no-evidence', remedy: expect.not.stringMatching(/machine/) }]);
});
